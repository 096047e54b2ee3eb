namespace OrleansPim.Gateway.Requests;

/// <summary>Says to a client why the grain refused its change.</summary>
internal static class Refusals
{
    /// <param name="refusal">What the grain said.</param>
    /// <param name="owner">Whose collection.</param>
    /// <param name="target">The collection that was to be changed.</param>
    public static HttpRefusal Translate(ChangeRefusal refusal, SubscriberId owner, CollectionId target) => refusal.Reason switch
    {
        RefusalReason.PreconditionFailed => HttpRefusal.PreconditionFailed(),
        RefusalReason.ItemMissing => HttpRefusal.NotFound(),
        RefusalReason.CollectionMissing => new HttpRefusal(StatusCodes.Status409Conflict, "The collection does not exist."),
        RefusalReason.CollectionExists => new HttpRefusal(StatusCodes.Status405MethodNotAllowed, "There is something at this address already."),
        RefusalReason.UidConflict => HttpRefusal.Refused(
            Preconditions.UidConflict(target.Kind, refusal.Existing is { } name ? Hrefs.Item(owner, target, name) : Hrefs.Collection(owner, target)),
            "Another item of the collection has this UID, or the item at this address has another."),
        RefusalReason.ComponentNotAccepted => HttpRefusal.Refused(
            Preconditions.SupportedComponent, "This calendar does not take this kind of component."),
        RefusalReason.LimitReached or RefusalReason.QuotaExceeded => Translate(refusal.Limit),
        RefusalReason.DefaultCollection => HttpRefusal.Refused(
            Preconditions.DefaultCollectionNeeded, "Every subscriber has this collection: it is neither deleted, nor moved away, nor replaced."),
        RefusalReason.NotAllowed when ShareId.Of(target) is not null => HttpRefusal.Refused(
            Preconditions.NeedPrivileges, "Its owner has not allowed you this."),
        _ => HttpRefusal.Forbidden("This is not allowed here."),
    };

    /// <summary>The answer to more than the subscriber may have (RFC 4331 section 6).</summary>
    /// <param name="limit">Of what; <see langword="null"/> if a silo of an older release did not tell.</param>
    public static HttpRefusal Translate(ReachedLimit? limit) =>
        new(StatusCodes.Status507InsufficientStorage, Describe(limit), Preconditions.QuotaNotExceeded);

    private static string Describe(ReachedLimit? limit) => FormattableString.Invariant(limit?.Kind switch
    {
        LimitKind.Items => $"There are {limit.Present:N0} contacts, events, tasks and photos, and there may be {limit.Maximum:N0}: delete some first.",
        LimitKind.Collections => $"There are {limit.Present:N0} address books, calendars and folders, and there may be {limit.Maximum:N0}: delete some first.",
        LimitKind.Bytes => $"This would be more than the subscriber may store: {limit.Present:N0} of {limit.Maximum:N0} bytes are used.",
        LimitKind.PropertyBytes => $"The properties that programs gave to collections and items have {limit.Present:N0} bytes, and may have {limit.Maximum:N0}.",
        LimitKind.Properties => $"This has {limit.Present:N0} properties that programs gave it, and may have {limit.Maximum:N0}.",
        LimitKind.DeviceBytes => $"This device has stored more in a short time than twice the {limit.Maximum:N0} bytes that the subscriber may have: try again in a few hours.",
        _ => $"This would be more than the subscriber may store.",
    });
}
