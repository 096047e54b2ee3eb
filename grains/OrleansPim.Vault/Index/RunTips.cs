using Google.Protobuf;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Index;

/// <summary>Adds a day to the tips from its run, which takes two requests for each 8 MiB of records instead of one for each pack.</summary>
internal static class RunTips
{
    /// <summary>Adds the pieces of packs of one day.</summary>
    /// <param name="store">The vault.</param>
    /// <param name="run">The day's run, which skips no pack.</param>
    /// <param name="day">The day's packs, without those that the tips have already.</param>
    /// <param name="tips">Has all earlier days.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns><see langword="false"/> if the run is unusable, and nothing was added.</returns>
    /// <exception cref="UnusableRunException">The run is unusable, and the tips have a part of it.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<bool> TryAddAsync(IVaultStore store, DayRun run, IReadOnlyList<Pack> day, VaultTips tips, CancellationToken cancellationToken)
    {
        var files = new SortedFiles(new CheckedReads(store, maximumUnreadable: int.MaxValue), run.Manifest!.Pieces);

        // A record has no time of writing. The time in its pack's name is the same, or later if the clock went back.
        var dated = day.Select(pack => pack with { Footer = PackFooter.Omitted with { WrittenAt = pack.Name.Time } });
        var packs = new PackSet(dated, DateOnly.MinValue);
        var hasAdded = false;
        try
        {
            foreach (var file in files.Files)
            {
                var parts = await files.ReadAsync(file, IdRange.All, cancellationToken);
                hasAdded = true;
                foreach (var subscriber in parts.GroupBy(part => part.Subscriber, part => part.Payload, StringComparer.Ordinal))
                    tips.Add(PieceCodec.Read(subscriber.Key, subscriber, packs.Find));
            }

            return true;
        }
        catch (Exception exception) when (exception is InvalidDataException or InvalidProtocolBufferException)
        {
            if (hasAdded)
                throw new UnusableRunException(run.Name!, exception);
            return false;
        }
    }
}

/// <summary>Tips are wrong, because they have only a part of a run. They must be built again without it.</summary>
/// <param name="manifest">The name of the run's manifest.</param>
/// <param name="innerException">The damage.</param>
internal sealed class UnusableRunException(string manifest, Exception innerException) : Exception($"The run {manifest} is unusable.", innerException)
{
    public string Manifest => manifest;
}
