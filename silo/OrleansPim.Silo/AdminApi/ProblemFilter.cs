using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Net.Http.Headers;
using OrleansPim.Client;
using OrleansPim.Contracts.Errors;
using OrleansPim.Grains.Ledger;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Monitoring.Health;
using OrleansPim.Silo.Security.Actions;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Maps <see cref="PimException"/> and other expected failures to problem responses of the admin API.</summary>
internal sealed partial class ProblemFilter(Readiness readiness, ILogger<ProblemFilter> logger) : IEndpointFilter
{
    /// <summary>The value of the Retry-After header, in seconds.</summary>
    public const int RetryAfterSeconds = 2;

    /// <summary>The refusal before the start has finished.</summary>
    public const string NotStarted = "The node is starting or stopping.";

    private const string NoResponse = "A call inside the cluster failed or timed out, for example because a silo is joining or leaving.";

    /// <inheritdoc/>
    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        if (!readiness.IsStarted && context.HttpContext.GetEndpoint()?.Metadata.GetMetadata<AnsweredBeforeStart>() is null)
            return Unavailable(context.HttpContext, NotStarted);
        try
        {
            return await next(context);
        }
        catch (PimException exception)
        {
            return Answer(context.HttpContext, exception);
        }
        catch (IOException exception) when (exception is not BadHttpRequestException)
        {
            // A local file, such as the node's token or its recovery keys, could not be saved. The message names it, which the desk has no use for.
            LogFileFailed(exception);
            return context.HttpContext.Request.Path.StartsWithSegments("/admin")
                ? Problem(StatusCodes.Status500InternalServerError, exception)
                : TypedResults.Problem("A file of the node could not be read or saved. Its log has the cause.");
        }
        catch (ReplicationException exception)
        {
            return Answer(context.HttpContext, ReplicationErrors.ToPim(exception));
        }
        catch (Exception exception) when (CallPolicy.IsTransport(exception))
        {
            // Some endpoints call a grain directly, without the client library's retries.
            LogCallFailed(exception.GetType().Name);
            return Answer(context.HttpContext, HttpMethods.IsGet(context.HttpContext.Request.Method)
                ? new UnavailableException(NoResponse, exception)
                : new UnknownOutcomeException(NoResponse, exception));
        }
    }

    private static ProblemHttpResult Answer(HttpContext context, PimException exception) => exception switch
    {
        InvalidException { Reason: InvalidReason.UnknownSubscriber } => Problem(StatusCodes.Status404NotFound, exception),
        InvalidException { Reason: InvalidReason.ReleaseInUse or InvalidReason.NotHeld or InvalidReason.NotDeleted or InvalidReason.HistoryLost } => Problem(StatusCodes.Status412PreconditionFailed, exception),
        InvalidException { Reason: InvalidReason.AccountDeleted or InvalidReason.UpgradeNotFinalized } =>
            Problem(StatusCodes.Status412PreconditionFailed, exception),
        InvalidException { Reason: InvalidReason.HistoryReadLimit } => Unavailable(context, exception.Message),
        InvalidException => Problem(StatusCodes.Status400BadRequest, exception),
        UnavailableException or ConflictException => Unavailable(context, exception.Message, PimOutcomes.RefusalOf(exception)),
        UnknownOutcomeException => Unavailable(
            context, $"The outcome is unknown: check whether the action took effect before you retry. {exception.Message}"),
        _ => Problem(StatusCodes.Status500InternalServerError, exception),
    };

    private static ProblemHttpResult Problem(int status, Exception exception) =>
        TypedResults.Problem(exception.Message, statusCode: status);

    private static ProblemHttpResult Unavailable(HttpContext context, string detail, AccountRefusal? refusal = null)
    {
        context.Response.Headers[HeaderNames.RetryAfter] = RetryAfterSeconds.ToString(System.Globalization.CultureInfo.InvariantCulture);
        var problem = TypedResults.Problem(detail, statusCode: StatusCodes.Status503ServiceUnavailable);
        if (refusal is { } reason)
            problem.ProblemDetails.Extensions[AdminActions.ReasonMember] = reason.ToString();
        return problem;
    }

    [LoggerMessage(5190, LogLevel.Error, "An admin request failed because a local file could not be read or saved. Check the disk.")]
    private partial void LogFileFailed(Exception exception);

    // Only the type, because Orleans' messages name subscribers.
    [LoggerMessage(5191, LogLevel.Warning, "An admin request got 503 because a call inside the cluster failed with {Failure}.")]
    private partial void LogCallFailed(string failure);
}

/// <summary>Marks routes that are served while the process still waits for its regions, because an operator needs them to end that wait.</summary>
internal sealed class AnsweredBeforeStart
{
    /// <summary>The mark.</summary>
    public static AnsweredBeforeStart Mark { get; } = new();
}
