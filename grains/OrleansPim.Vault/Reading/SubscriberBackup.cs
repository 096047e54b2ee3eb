using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Sorted.Format;

namespace OrleansPim.Vault.Reading;

/// <summary>What was read of one subscriber, still unparsed so that a range of subscribers takes little memory.</summary>
/// <param name="Subscriber">The id.</param>
/// <param name="Position">The position of the id.</param>
/// <param name="Runs">The subscriber's payloads in the runs that were read.</param>
/// <param name="Packs">The packs that the payloads and the base refer to.</param>
internal sealed record SubscriberBackup(LedgerId Subscriber, long Position, IReadOnlyList<ReadOnlyMemory<byte>> Runs, PackSet Packs)
{
    /// <summary>The subscriber's record in a base, and the time of the newest pack that it contains.</summary>
    public (ReadOnlyMemory<byte> Record, DateTimeOffset Through)? Base { get; init; }

    /// <summary>The bytes that were read.</summary>
    public long Length => Runs.Sum(run => (long)run.Length) + (Base?.Record.Length ?? 0);

    /// <summary>Adds up the base and the later pieces. It may be called from any thread.</summary>
    /// <returns><see langword="null"/> if the base has no verified state of the subscriber, or may be overruled. The whole history must then be read.</returns>
    public VaultHistory? TryLoad()
    {
        var history = new VaultHistory(Subscriber);
        if (Base is var (bytes, _))
        {
            var record = BaseRecord.Parser.ParseFrom(bytes.Span);
            if (record.LastHash.IsEmpty)
                return null;
            history = VaultHistory.Resume(Subscriber, record, PieceCodec.ToPieces(Subscriber.Value, record.Content, Packs.Find));
        }

        foreach (var stored in PieceCodec.Read(Subscriber.Value, Runs, Packs.Find).Where(stored => Base is null || stored.Pack.Name.Time > Base.Value.Through))
            history.Add(stored);
        return history.Base is not null && MayLackAcceptance(history) ? null : history;
    }

    // A piece that follows a fork and does not count may continue an acceptance whose pack is lost. A replay from the base would skip it as old.
    private static bool MayLackAcceptance(VaultHistory history) =>
        history.Forks is [var fork, ..] && history.Others.Any(stored => stored.Pack.Name.Time > fork.Pack.Name.Time);
}

/// <summary>All subscribers of a range that the vault knows, in order.</summary>
internal sealed record BackupRange(Sorted.IdRange Range, IReadOnlyList<SubscriberBackup> Subscribers);

/// <summary>How much of each subscriber's history is read.</summary>
internal enum ReadDepth
{
    /// <summary>As <see cref="Recent"/>, but the days before the base need not be listed, so content may be named whose pack is lost.</summary>
    Current,

    /// <summary>The newest base and the pieces after it. Without a base, that is the whole history.</summary>
    Recent,

    /// <summary>All pieces, and no base.</summary>
    Whole,
}
