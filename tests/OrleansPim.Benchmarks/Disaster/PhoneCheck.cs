using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Benchmarks.Disaster;

/// <summary>Syncs restored ledgers with tokens from before the disaster, through the functions that answer a phone in the grain.</summary>
internal sealed class PhoneCheck(LedgerSettings settings, SampleHistory history)
{
    /// <summary>At most this many subscribers are loaded whole. All others are checked by their heads.</summary>
    private const int MaximumLoaded = 200;
    private static readonly CollectionId[] Collections = [CollectionId.Contacts, CollectionId.Calendar];

    private readonly SubscriberState _yesterday = history.StateAt(history.Entries.Count - SampleHistory.ChangesPerDay);

    /// <summary>Checks all subscribers.</summary>
    /// <returns>The number of those that were loaded whole.</returns>
    /// <exception cref="InvalidOperationException">A phone would not continue, or would get other items.</exception>
    public async Task<int> RunAsync(int subscribers, CancellationToken cancellationToken)
    {
        var (step, loaded) = ((subscribers + MaximumLoaded - 1) / MaximumLoaded, 0);
        foreach (var (index, id) in DisasterStep.InOrder(subscribers).Index())
        {
            var blobs = settings.NewBlobs(id);
            await using var register = settings.NewRegister(blobs.Keys.Head);
            var head = LedgerHead.Read(id, (await register.ReadAsync(cancellationToken) ?? throw Failure(id, "has no head")).Payload);
            var summary = StateSummary.Read(head) ?? throw Failure(id, "has no summary in its head");
            if (!Collections.All(collection => Sync(summary, TokenOf(history.State, collection)) is { Token: SyncTokenState.Valid, Changes: [] }))
                throw Failure(id, "does not answer the newest token from its summary");
            if (index % step != 0)
                continue;
            Compare(id, await new LedgerReplay<SubscriberState>(blobs, head, settings.Logger).RunAsync(cancellationToken));
            loaded++;
        }

        return loaded;
    }

    private static InvalidOperationException Failure(LedgerId id, string what) => new($"After the restore, {id} {what}.");

    private static SyncRequest TokenOf(SubscriberState state, CollectionId collection) =>
        new() { Collection = collection, Since = FolderTree.SequenceOf(state, state.FindCollection(collection)!), Epoch = state.Epoch };

    private static SyncPage? Sync(SubscriberState state, SyncRequest request) => StateReads.Sync(state, FormerEpochs.Translate(state, request));

    private static IEnumerable<(ItemName, ETag?)> ChangesOf(SyncPage page) => page.Changes.Select(change => (change.Name, change.Info?.ETag));

    private static IEnumerable<string> ItemsOf(SubscriberState state, CollectionId collection)
    {
        List<ItemName> names = [.. state.FindCollection(collection)!.Items.Items.Select(item => new ItemName(item.Name))];
        return names.Chunk(100).SelectMany(some => StateReads.Get(state, collection, some))
            .Select(item => $"{item!.Info.Name} {item.Info.ETag} {Convert.ToBase64String(item.Body!)}").Order(StringComparer.Ordinal);
    }

    private void Compare(LedgerId id, SubscriberState restored)
    {
        foreach (var collection in Collections)
        {
            var token = TokenOf(_yesterday, collection);
            if (Sync(restored, token) is not { Token: SyncTokenState.Valid } page || !ChangesOf(page).SequenceEqual(ChangesOf(Sync(history.State, token)!)))
                throw Failure(id, "does not answer yesterday's token with the changes since");
            if (!ItemsOf(restored, collection).SequenceEqual(ItemsOf(history.State, collection)))
                throw Failure(id, "has other items than before");
        }
    }
}
