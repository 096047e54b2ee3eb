using OrleansPim.Client.Checks;
using OrleansPim.Formats.Editing;

namespace OrleansPim.Client.Sharing;

/// <summary>Copies what a recipient sees of a share into a collection of their own. It replaces nothing and invites nobody, so it can be repeated.</summary>
/// <remarks>For one copy; not thread-safe.</remarks>
/// <param name="own">The recipient's client, which groups its changes into one event of the history.</param>
/// <param name="owner">The client of the collection's owner.</param>
/// <param name="link">The share.</param>
/// <param name="filter">Removes what the recipient may not see.</param>
/// <param name="device">The author of the changes.</param>
internal sealed class ShareCopy(SubscriberClient own, SubscriberClient owner, ShareLink link, ReaderFilter filter, DeviceId device)
{
    private readonly CollectionId _target = TargetOf(link);
    private readonly List<Change> _waiting = [];
    private int _copied;
    private int _known;

    /// <summary>The recipient's collection that gets the copy of a share.</summary>
    public static CollectionId TargetOf(ShareLink link) => new(link.Collection.Kind, $"copy-{link.Id}");

    /// <returns><see langword="null"/> if the share has ended, and nothing is left to copy.</returns>
    /// <exception cref="UnavailableException">The share is paused, or ended during the copy.</exception>
    public async Task<ShareCopyResult?> RunAsync(SubscriberInfo info, CancellationToken cancellationToken)
    {
        var answer = await ReadAsync(null, cancellationToken).ConfigureAwait(false);
        if (answer.Page is null)
            return null;
        var uids = await ListUidsAsync(info, cancellationToken).ConfigureAwait(false);
        var refusal = await CreateAsync(answer, info.Profile?.Language, cancellationToken).ConfigureAwait(false)
            ?? await CopyAsync(answer, uids, cancellationToken).ConfigureAwait(false);
        return new ShareCopyResult(_target, _copied, _known, refusal);
    }

    private async Task<SharedAnswer> ReadAsync(ItemName? after, CancellationToken cancellationToken)
    {
        var list = new ListRequest { Collection = link.Collection, WithBodies = true, After = after };
        var read = new SharedRead { Pass = ReaderFilter.PassOf(link, own.Id), List = list, IsForCopy = true };
        var answer = await owner.ReadSharedAsync(read, cancellationToken).ConfigureAwait(false);
        return answer.Standing == ShareStanding.Paused ? throw UnavailableException.OfPausedShare()
            : answer.Page is null && after is not null ? throw new UnavailableException("The share ended while it was being read.")
            : answer;
    }

    private async Task<ILookup<string?, Place>> ListUidsAsync(SubscriberInfo info, CancellationToken cancellationToken)
    {
        var places = new List<(string? Uid, Place Place)>();
        foreach (var id in info.Collections.Select(one => one.Id).Where(id => id == _target || (id.Kind == _target.Kind && id.Kind == CollectionKind.Calendar)))
        {
            await foreach (var item in own.ListExistingAsync(new ListRequest { Collection = id }, cancellationToken).ConfigureAwait(false))
                places.Add((item.Info.Uid, new Place(id, item.Info.Name)));
        }

        return places.ToLookup(one => one.Uid, one => one.Place, StringComparer.Ordinal);
    }

    // Whether the recipient already has the item, from an earlier copy or as an invited guest. For a guest's event, an equal UID is not enough:
    // it may hold only one occurrence, or be cancelled or outdated.
    private async Task<bool> IsKnownAsync(Item item, IEnumerable<Place> places, CancellationToken cancellationToken)
    {
        foreach (var (collection, name) in places.OrderBy(place => place.Collection != _target))
        {
            if (collection == _target || (await own.GetItemAsync(collection, name, cancellationToken).ConfigureAwait(false) is { } held
                && EventLikeness.Covers(
                    await own.ReadBodyAsync(held.Body, held.Info.Content, cancellationToken).ConfigureAwait(false),
                    await owner.ReadBodyAsync(item.Body, item.Info.Content, cancellationToken).ConfigureAwait(false))))
            {
                return true;
            }
        }

        return false;
    }

    private async Task<ChangeRefusal?> CreateAsync(SharedAnswer answer, string? language, CancellationToken cancellationToken)
    {
        var shown = LinkProperties.Describe(link, answer, language);
        var properties = new Dictionary<string, string>(shown.Properties) { [LinkProperties.DisplayName] = SharedNames.OfCopy(answer.Offer!, language) };
        var creation = new CreateCollection { Collection = _target, Components = shown.Components, Properties = properties };
        var result = await own.ChangeAsync(device, [creation], cancellationToken).ConfigureAwait(false);
        return result.Refusal is { Reason: RefusalReason.CollectionExists } ? null : result.Refusal;
    }

    private async Task<ChangeRefusal?> CopyAsync(SharedAnswer answer, ILookup<string?, Place> uids, CancellationToken cancellationToken)
    {
        while (true)
        {
            var view = RecipientView.Of(answer.Grant!, own.Id);
            foreach (var stored in answer.Page!.Items.Select(owner.WithVerifiedBody))
            {
                if (await filter.ApplyAsync(owner, stored, view, withBody: true, cancellationToken).ConfigureAwait(false) is not { } item)
                    continue;
                if (await IsKnownAsync(item, uids[item.Info.Uid], cancellationToken).ConfigureAwait(false))
                    _known++;
                else if (await AddAsync(item, cancellationToken).ConfigureAwait(false) is { } refusal)
                    return refusal;
            }

            if (answer.Page.After is not { } after)
                return await FlushAsync(cancellationToken).ConfigureAwait(false);
            answer = await ReadAsync(after, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<ChangeRefusal?> AddAsync(Item item, CancellationToken cancellationToken)
    {
        var body = await owner.ReadBodyAsync(item.Body, item.Info.Content, cancellationToken).ConfigureAwait(false);
        using var stream = new MemoryStream(body, writable: false);
        var content = body.Length > PutItem.MaximumInlineLength ? await own.WriteContentAsync(stream, cancellationToken).ConfigureAwait(false) : null;
        var put = new PutItem
        {
            Collection = _target,
            Name = item.Info.Name,
            Body = content is null ? body : null,
            Content = content,
            ContentType = item.Info.ContentType,
            Uid = item.Info.Uid,
            Component = item.Info.Component,
            MustNotExist = true,
        };
        List<Change> all = [.. _waiting, put];
        var fits = all.Count <= ChangeRequest.MaximumChanges && all.Sum(change => ((PutItem)change).Body?.Length ?? 0) <= ChangeRequest.InlineBytesFor(all);
        var refusal = fits ? null : await FlushAsync(cancellationToken).ConfigureAwait(false);
        _waiting.Add(put);
        return refusal;
    }

    private async Task<ChangeRefusal?> FlushAsync(CancellationToken cancellationToken)
    {
        while (_waiting.Count > 0 && await own.ChangeAsync(device, [.. _waiting], cancellationToken).ConfigureAwait(false) is { Refusal: { } refusal })
        {
            if (refusal.Reason is not (RefusalReason.PreconditionFailed or RefusalReason.UidConflict))
                return refusal;

            // A simultaneous copy has stored it.
            _waiting.RemoveAt(refusal.Index);
            _known++;
        }

        _copied += _waiting.Count;
        _waiting.Clear();
        return null;
    }

    private readonly record struct Place(CollectionId Collection, ItemName Name);
}
