using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Loss;

/// <summary>Accepts a device's edit of a contact or an event whose previous version the service may have lost (rule L12).</summary>
/// <remarks>
/// After a failed precondition, a device replaces its copy with the service's, or deletes it. If the version that its tag names was lost, that copy is the
/// last one. A tag does not show whether it is older or newer than the stored one, so every edit of an item that has not changed since the loss is accepted.
/// The version that it replaces stays in the history.
/// </remarks>
internal static class LostEdits
{
    /// <summary>Whether a device of the owner sends a conditional edit, in a request whose changes do not depend on each other.</summary>
    public static bool MayApplyTo(SubscriberId owner, ChangeRequest request)
    {
        if (request.Changes?.Any(IsConditionalEdit) != true)
            return false;
        var caller = CallContext.Current;
        if (caller.IsForPerson || caller.Credential?.Subscriber != owner)
            return false;
        var targets = request.Changes.Select(FindTarget).ToList();
        return !targets.Contains(null) && targets.Distinct().Count() == targets.Count;
    }

    /// <summary>Makes each such edit depend on the item in this state instead. A concurrent change thus still fails it.</summary>
    public static ChangeRequest Rebase(SubscriberState state, ChangeRequest request)
    {
        if (FormerEpochs.FindNewestLoss(state) is not { } loss)
            return request;
        var changes = request.Changes.Select(change => IsConditionalEdit(change) ? Rebase(state, (PutItem)change, loss) : change);
        return request with { Changes = [.. changes] };
    }

    private static PutItem Rebase(SubscriberState state, PutItem put, long loss)
    {
        if (state.FindCollection(put.Collection) is not { } collection)
            return put;
        var item = collection.Items.Find(put.Name.Value);
        var lastChange = item?.Sequence ?? collection.Items.Tombstones.GetValueOrDefault(put.Name.Value);
        if (lastChange > loss)
            return put;
        var intent = put.Scheduling;
        if (item is null)
        {
            var creation = intent is null ? null : intent with { IfScheduleTagMatch = null };
            return put with { IfMatch = null, MustExist = false, MustNotExist = true, Scheduling = creation };
        }

        if (intent?.IfScheduleTagMatch is not null)
            intent = intent with { IfScheduleTagMatch = ItemTag.OfVersion(item).ToETag() };
        var tag = put.IfMatch is null ? put.IfMatch : ItemTag.Of(item).ToETag();
        return put with { IfMatch = tag, Scheduling = intent };
    }

    // An app lists photos before it replaces one, and that listing pauses.
    private static bool IsConditionalEdit(Change change) =>
        change is PutItem { Collection.Kind: not CollectionKind.Photos, MustNotExist: false } put
        && (put.IfMatch is not null || put.Scheduling?.IfScheduleTagMatch is not null);

    private static (CollectionId Collection, ItemName Name)? FindTarget(Change change) => change switch
    {
        PutItem put => (put.Collection, put.Name),
        DeleteItem deletion => (deletion.Collection, deletion.Name),
        _ => null,
    };
}
