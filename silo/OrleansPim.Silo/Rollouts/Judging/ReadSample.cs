using System.IO.Hashing;
using System.Text;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Collections;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.State;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <summary>A read, and a digest of the response that a gateway got. If List, Sync and Names are null, it is a read of all collections.</summary>
/// <remarks>
/// The old and the new version must compute the same digest, so its algorithm must never change. It covers only what devices rely on: names, tags, bodies,
/// removals, and the sequences in sync tokens. A change to these responses must be added to <see cref="StateReads"/> one release earlier.
/// </remarks>
/// <param name="Subscriber">The owner of the ledger.</param>
/// <param name="Digest">The digest of the response.</param>
/// <param name="Position">The newest entry that the response names. It was read at this entry or a later one.</param>
[GenerateSerializer, Immutable, Alias("pim.ReadSample")]
internal sealed record ReadSample([property: Id(0)] string Subscriber, [property: Id(1)] ulong Digest, [property: Id(2)] long Position)
{
    [Id(3)]
    public ListRequest? List { get; init; }

    [Id(4)]
    public SyncRequest? Sync { get; init; }

    /// <summary>The collection of <see cref="Names"/>.</summary>
    [Id(5)]
    public CollectionId? Collection { get; init; }

    [Id(6)]
    public ItemName[]? Names { get; init; }

    /// <summary>Whether a read of all collections is compared without the photo folders, because it asked for only some. Version 0.6.0 ignores this.</summary>
    [Id(7)]
    public bool OmitsFolders { get; init; }

    /// <summary>Returns the sample of a call to a subscriber; <see langword="null"/> if the call is no read that a state alone decides.</summary>
    /// <param name="subscriber">The subscriber.</param>
    /// <param name="first">The call's first argument.</param>
    /// <param name="second">Its second argument.</param>
    /// <param name="result">Its result.</param>
    /// <param name="folderPath">Its <see cref="CallContext.FolderPath"/>.</param>
    public static ReadSample? Of(string subscriber, object? first, object? second, object? result, string? folderPath = null)
    {
        if (MayBeRespelled(first, second))
            return null;
        if (folderPath is not null && result is IReadOnlyList<CollectionInfo> listed)
        {
            var withoutFolders = listed.Where(collection => collection.Id is not { Kind: CollectionKind.Photos, Name.Length: > 0 }).ToList();
            return Of(subscriber, first, second, withoutFolders)! with { OmitsFolders = true };
        }

        return (first, second, result) switch
        {
            (ListRequest list, _, _) => New((result as ItemPage)?.Collection.Sequence ?? 0) with { List = list },
            (SyncRequest { IsUnproven: false } sync, _, null) => New(0) with { Sync = sync },
            (SyncRequest { IsUnproven: false } sync, _, SyncPage page) when sync.Epoch is null || sync.Epoch == page.Epoch =>
                New(page.LedgerSequence) with { Sync = sync },
            (CollectionId collection, IReadOnlyList<ItemName> names, IReadOnlyList<Item?> items) =>
                New(items.Max(item => item?.Info.Sequence) ?? 0) with { Collection = collection, Names = [.. names] },
            (_, _, IReadOnlyList<CollectionInfo> collections) => New(collections.Max(one => (long?)one.Sequence) ?? 0),
            _ => null,
        };

        ReadSample New(long position) => new(subscriber, DigestOf(result, hashesBodies: true), position);
    }

    /// <summary>Whether a state gives the same response.</summary>
    public bool Matches(SubscriberState state) => state.Sequence >= Position && Digest == DigestOf(AnswerFrom(state), hashesBodies: false);

    // The grain also finds a photo or a folder by another Unicode spelling of its name.
    private static bool MayBeRespelled(object? first, object? second)
    {
        var collection = (first as ListRequest)?.Collection ?? (first as SyncRequest)?.Collection ?? first as CollectionId?;
        var names = second as IReadOnlyList<ItemName> ?? [];
        return collection is { Kind: CollectionKind.Photos } folder && !(Ascii.IsValid(folder.Name) && names.All(name => Ascii.IsValid(name.Value)));
    }

    private object? AnswerFrom(SubscriberState state) => this switch
    {
        { List: { } list } => (object?)StateReads.List(state, list),
        { Sync: { } sync } => StateReads.Sync(state, sync),
        { Collection: { } collection, Names: { } names } => StateReads.Get(state, collection, names),
        _ => StateReads.Collections(state, OmitsFolders ? CallContext.NoFolders : null),
    };

    // An ETag is a hash of the body. The gateway hashes the body that it got, while the replay uses the stored ETag. That also reveals a wrong stored body.
    private static ulong DigestOf(object? response, bool hashesBodies)
    {
        IEnumerable<FormattableString> lines = response switch
        {
            ItemPage page => [$"list {page.Collection.Sequence} {page.After?.Value}", .. page.Items.Select(OfItem)],
            SyncPage { Token: SyncTokenState.Valid } page =>
            [
                $"sync {page.Sequence} {page.LedgerSequence} {page.HasMore}",
                .. page.Changes.Select(change => Line($"item {change.Name.Value} {change.Info?.ETag.Value}")),
                .. (page.Folders ?? []).Select(folder => Line($"folder {folder.Id.Name} {folder.Info is null}")),
            ],
            SyncPage page => [$"refused {(int)page.Token}"],
            IReadOnlyList<Item?> items => items.Select((item, index) => Line($"{index} {FormattableString.Invariant(OfItem(item))}")),
            IReadOnlyList<CollectionInfo> all => all.Select(one => Line($"{(int)one.Id.Kind} {one.Id.Name} {one.Sequence}")),
            _ => [$"none"],
        };
        return XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(string.Join('\0', lines.Select(FormattableString.Invariant).Order(StringComparer.Ordinal))));

        FormattableString OfItem(Item? item) => $"item {item?.Info.Name.Value} {item?.Info.ETag.Value} {item?.Info.Length} {BodyOf(item)}";

        string? BodyOf(Item? item) => item switch
        {
            { Body: { } body } => hashesBodies ? ItemTag.Of(body).ToETag().Value : item.Info.ETag.Value,
            { Info.Content.Sha256: { } hash } => hash[..Math.Min(hash.Length, ETag.Length)],
            _ => null,
        };

        static FormattableString Line(FormattableString line) => line;
    }
}
