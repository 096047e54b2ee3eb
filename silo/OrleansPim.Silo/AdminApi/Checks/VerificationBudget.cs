using OrleansPim.Client.Administration;
using OrleansPim.Replication.Verification;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.StatusPage;
using static OrleansPim.Silo.AdminApi.Checks.CheckFinding;

namespace OrleansPim.Silo.AdminApi.Checks;

/// <summary>Compares what the verification of the regions has to read with what the silos may read.</summary>
/// <param name="Interval">The time within which the verification visits every blob.</param>
/// <param name="BytesPerSecond">What each silo may read.</param>
/// <param name="ReadsPhotosInTurns">Whether old photos are read only once a year.</param>
internal sealed record VerificationBudget(TimeSpan Interval, long BytesPerSecond, bool ReadsPhotosInTurns)
{
    /// <summary>The census does not tell photos from ledgers. This is a subscriber's ledger after a year, as in the guide to capacity planning.</summary>
    private const long LedgerBytes = 2_000_000;

    public static VerificationBudget Of(NodeSettings settings, TimeSpan interval) =>
        new(interval, settings.Replication.VerificationBytesPerSecond, settings.Replication.ReadsPhotosInTurns(settings.Node));

    public CheckFinding Check(RegionsReport status)
    {
        if (status.Room is not { Census: { } census } room)
            return Unverified("The regions have not been counted yet.") with { Step = "Run pim check again in a few minutes." };
        var ledgers = Math.Min(room.RegionBytes, census.Subscribers * LedgerBytes * status.Replicas);

        // In each interval, as many photos are taken to be new as have their yearly turn.
        var photoShare = ReadsPhotosInTurns ? 2 * (Interval / PhotoTurns.Period) : 1;
        var bytes = ledgers + ((room.RegionBytes - ledgers) * photoShare);
        var silos = Math.Max(1, status.Silos?.Serving ?? 1);
        var needed = TimeSpan.FromSeconds(bytes / (silos * BytesPerSecond));
        var detail = $"Reading about {RoomReport.Describe(bytes)} takes {Ages.Duration(needed)}, and the interval is {Ages.Duration(Interval)}.";
        return needed <= Interval ? Pass(detail) : Fail(detail);
    }
}
