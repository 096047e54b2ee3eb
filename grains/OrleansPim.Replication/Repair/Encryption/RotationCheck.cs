using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;

namespace OrleansPim.Replication.Repair.Encryption;

/// <summary>Decides whether an operator's command may make a key the active one. Each method returns the refusal, or <see langword="null"/>.</summary>
internal static class RotationCheck
{
    /// <summary>The end of a refusal whose cause the operator can remove.</summary>
    public const string Again = "Nothing was changed. Afterwards, run:\n  pim region rotate-key";

    private const string AddKey = "Set a new key (openssl rand -hex 32) as Pim:Replication:RecordKeys:0 and the active one as :1 in all processes, "
        + "and restart them one at a time.";

    /// <summary>Checks what every rotation needs.</summary>
    public static string? FindForAnyKey(RecordSeals seals) => seals.DataKeys.Ring switch
    {
        null => "The regions are not encrypted, so they have no key ring that could record a rotation. Nothing was changed. First run:\n"
            + "  pim upgrade finalize",
        { Active: null } => "The encryption of the regions has not begun. Nothing was changed. It begins when all regions are healthy, after:\n"
            + "  pim region seal",
        { Active: { } active } when seals.Keys.Find(active) is null =>
            $"Integrity key {active} is active in the regions, but this process lacks it. {UnknownKey.Classify(seals, active).DescribeRemedy()} {Again}",
        _ => null,
    };

    /// <summary>Checks the process's first key for <c>pim region rotate-key</c>.</summary>
    public static string? FindForRotation(RecordSeals seals, bool rewritesPhotos)
    {
        if ((FindForAnyKey(seals) ?? FindForSealing(seals)) is { } refusal)
            return refusal;
        var (ring, first) = (seals.DataKeys.Ring!, seals.Keys.All[0].Id);
        if (first != ring.Active)
        {
            return ring.IsRotating ? Unfinished(ring, first)
                : ring.HasUsed(first) ? $"Integrity key {first}, the first of this process, was active before, so it is no new key. {AddKey} {Again}"
                : null;
        }

        return ring.IsRotating || (rewritesPhotos && ring.KeepsPhotos) || seals.KeyIds.Any(key => key != first && ring.HasUsed(key))
            ? null
            : $"Integrity key {first}, the first of this process, is already active, so there is no new key. {AddKey} {Again}";
    }

    /// <summary>Checks it for <c>pim region seal</c>, which may also return to an earlier key that is not retired.</summary>
    public static string? FindForSealing(RecordSeals seals) => (seals.Keys.All[0].Id, seals.DataKeys.Ring) switch
    {
        (var first, _) when seals.Keys.Retired.Contains(first) =>
            $"Integrity key {first}, the first of this process, is retired, and can never be active again. {AddKey} {Again}",
        (var first, { IsRotating: true } ring) when !ring.HasUsed(first) => Unfinished(ring, first),
        _ => null,
    };

    private static string Unfinished(KeyRing ring, RecordKeyId first) =>
        $"The rotation to integrity key {ring.Active} is unfinished, so a second one to key {first} cannot begin. "
        + $"Make key {ring.Active} the first key of all processes again, and keep the former one. {Again}";
}
