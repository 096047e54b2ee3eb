using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>A refusal with the members that a program needs to handle it.</summary>
/// <param name="status">The HTTP status code.</param>
/// <param name="message">The problem's "detail".</param>
/// <param name="reason">One of <see cref="ProblemReasons.All"/>.</param>
/// <param name="cause">The failure that it stands for, if any.</param>
internal sealed class RefusedException(int status, string message, string reason, Exception? cause = null) : Exception(message, cause)
{
    public int Status { get; } = status;

    public string Reason { get; } = reason;

    /// <summary>The position of the refused change in its batch.</summary>
    public int? Index { get; private init; }

    /// <summary>The item that already has the UID.</summary>
    public ItemName? Existing { get; private init; }

    /// <summary>A change that the grain has refused.</summary>
    public static RefusedException Of(ChangeRefusal refusal, SubscriberId subscriber, CollectionId collection, int? index)
    {
        var answer = Refusals.Translate(refusal, subscriber, collection);

        // WebDAV reports an existing collection as a method that the URL does not allow.
        var code = answer.Status == StatusCodes.Status405MethodNotAllowed ? StatusCodes.Status409Conflict : answer.Status;
        return new RefusedException(code, answer.Message, refusal.Reason.ToString(), answer) { Index = index, Existing = refusal.Existing };
    }

    /// <summary>A change of the account that the grain has refused.</summary>
    public static RefusedException Of(RefusalReason refusal, string message) => new(
        refusal switch
        {
            RefusalReason.ItemMissing or RefusalReason.CollectionMissing => StatusCodes.Status404NotFound,
            RefusalReason.CollectionExists or RefusalReason.PreconditionFailed => StatusCodes.Status409Conflict,
            RefusalReason.LimitReached => StatusCodes.Status507InsufficientStorage,
            _ => StatusCodes.Status403Forbidden,
        },
        message,
        refusal.ToString());

    /// <summary>A change of a batch that the gateway has refused.</summary>
    public static RefusedException At(int index, HttpRefusal refusal)
    {
        var code = StatusOf(refusal);
        return new RefusedException(code, $"Change {index}: {refusal.Message}", ProblemReasons.Of(code)) { Index = index };
    }

    /// <summary>WebDAV reports invalid content as 403 with a precondition. Here it is 422.</summary>
    public static int StatusOf(HttpRefusal refusal) =>
        refusal is { Status: StatusCodes.Status403Forbidden, Precondition: not null } ? StatusCodes.Status422UnprocessableEntity : refusal.Status;
}
