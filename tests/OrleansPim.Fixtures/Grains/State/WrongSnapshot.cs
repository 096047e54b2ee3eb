using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Upkeep;

namespace OrleansPim.Tests.Grains.State;

/// <summary>Leaves a ledger as a faulty version that checks nothing would: with a snapshot that contradicts the entries.</summary>
internal static class WrongSnapshot
{
    /// <summary>Adds a snapshot of the newest state, in which each item is changed, or left out for <see langword="null"/>.</summary>
    public static async Task WriteAsync(LedgerSettings settings, string id, Func<StoredItem, StoredItem?> change)
    {
        var (blobs, builder) = (settings.NewBlobs(new LedgerId(id)), SubscriberState.NewBuilder());
        await using var register = settings.NewRegister(blobs.Keys.Head);
        var heads = new HeadRegister(register, blobs, settings);
        var head = (await heads.OpenAsync(forWriting: true, CancellationToken.None))!;
        foreach (var bytes in (await new LedgerReplay<SubscriberState>(blobs, head, settings.Logger).RunAsync(CancellationToken.None)).ToRecords())
        {
            if (StateRecord.Parser.ParseFrom(bytes.Span).Item is not { } item)
                builder.Add(bytes);
            else if (change(item) is { } changed)
                builder.Add(new StateRecord { Item = changed }.ToByteArray());
        }

        var snapshot = await SnapshotWriter.WriteAsync(blobs, builder.Build(), head.Chain, settings.Time.GetUtcNow(), CancellationToken.None);
        await heads.WriteAsync(head.With(snapshot.Reference).With([], head.WriterRelease));
    }
}
