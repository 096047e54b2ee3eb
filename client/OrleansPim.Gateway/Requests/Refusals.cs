namespace OrleansPim.Gateway.Requests;

/// <summary>Translates the grain's refusal of a change into an HTTP error.</summary>
internal static class Refusals
{
    /// <param name="refusal">The grain's refusal.</param>
    /// <param name="owner">The subscriber in the collection's URL.</param>
    /// <param name="target">The collection that was to be changed.</param>
    public static HttpRefusal Translate(ChangeRefusal refusal, SubscriberId owner, CollectionId target) => refusal.Reason switch
    {
        RefusalReason.PreconditionFailed => HttpRefusal.PreconditionFailed(),
        RefusalReason.ItemMissing => HttpRefusal.NotFound(),
        RefusalReason.CollectionMissing => new HttpRefusal(StatusCodes.Status409Conflict, "The collection does not exist."),
        RefusalReason.CollectionExists => new HttpRefusal(StatusCodes.Status405MethodNotAllowed, "A resource already exists at this URL."),
        RefusalReason.CollectionNotEmpty => new HttpRefusal(StatusCodes.Status409Conflict, "The collection is not empty."),
        RefusalReason.UidConflict => HttpRefusal.Refused(
            Preconditions.UidConflict(target.Kind, refusal.Existing is { } name ? Hrefs.Item(owner, target, name) : Hrefs.Collection(owner, target)),
            "Another item in the collection has this UID, or the item at this URL has a different UID."),
        RefusalReason.ComponentNotAccepted => HttpRefusal.Refused(
            Preconditions.SupportedComponent, "This calendar does not accept this component type."),
        RefusalReason.LimitReached or RefusalReason.QuotaExceeded => Translate(refusal.Limit),
        RefusalReason.DefaultCollection => HttpRefusal.Refused(
            Preconditions.DefaultCollectionNeeded, "A default collection cannot be deleted, moved or replaced."),
        RefusalReason.DifferentOrganizers => HttpRefusal.Refused(
            Preconditions.SameOrganizer, "All occurrences of an event must have the same organizer."),
        RefusalReason.OrganizerChanged => HttpRefusal.Refused(
            Preconditions.AllowedAttendeeChange, "The organizer of an event with guests cannot be changed."),
        RefusalReason.OutdatedInvitation => new HttpRefusal(
            StatusCodes.Status409Conflict, "The organizer or a guest's reply has changed the event. Fetch it, and repeat your change.",
            Preconditions.AllowedAttendeeChange),
        RefusalReason.NotAllowed when ShareId.Of(target) is not null => HttpRefusal.Refused(
            Preconditions.NeedPrivileges, "The owner of the collection has not given you permission to do this."),
        _ => HttpRefusal.Forbidden("This is not allowed here."),
    };

    /// <summary>The error for an exceeded quota or limit (RFC 4331 section 6).</summary>
    /// <param name="limit">The exceeded limit; <see langword="null"/> if an older silo did not report it.</param>
    public static HttpRefusal Translate(ReachedLimit? limit) => limit is { Kind: LimitKind.FileBytes }
        ? HttpRefusal.TooLarge(limit.Maximum)
        : new(StatusCodes.Status507InsufficientStorage, Describe(limit), Preconditions.QuotaNotExceeded) { Reached = limit?.Kind };

    private static string Describe(ReachedLimit? limit) => FormattableString.Invariant(limit?.Kind switch
    {
        LimitKind.Items => $"The account has {limit.Present:N0} contacts, events, tasks and photos; the limit is {limit.Maximum:N0}. Delete some first.",
        LimitKind.Collections =>
            $"The account has {limit.Present:N0} address books, calendars and folders; the limit is {limit.Maximum:N0}. Delete some first.",
        LimitKind.Bytes => $"This would exceed the storage quota: {limit.Present:N0} of {limit.Maximum:N0} bytes are used.",
        LimitKind.PropertyBytes => $"Client-defined properties of collections and items use {limit.Present:N0} bytes; the limit is {limit.Maximum:N0}.",
        LimitKind.Properties => $"This resource has {limit.Present:N0} client-defined properties; the limit is {limit.Maximum:N0}.",
        LimitKind.DeviceBytes => $"This device recently stored more than twice the quota of {limit.Maximum:N0} bytes. Try again in a few hours.",
        LimitKind.Memory => $"The account's contacts, events and file list take {limit.Present:N0} bytes; the limit is {limit.Maximum:N0}. Delete some first.",
        _ => $"This would exceed the storage quota.",
    });
}
