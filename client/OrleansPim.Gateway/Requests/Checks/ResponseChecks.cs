using OrleansPim.Client.Checks;

namespace OrleansPim.Gateway.Requests.Checks;

/// <summary>Runs a handler under an independent check, so that no bug between the grain and the socket makes a phone delete or overwrite an item.</summary>
/// <remarks>
/// The check sees what the grain returned (<see cref="CheckedRequest"/>) and the bytes that the handler writes (<see cref="CheckedResponse"/>). It shares no
/// paging, encoding or rendering code with the handlers. Thread-safe; one for a process.
/// </remarks>
internal sealed class ResponseChecks(ChangeInstruments instruments)
{
    /// <summary>The key in <see cref="HttpContext.Items"/> that is <see langword="true"/> after a check of this process failed in the request.</summary>
    public const string FailedItem = "pim.failed-check";

    /// <summary>Answers a request. If its check fails, the response is 503, or a broken connection once it has started.</summary>
    /// <param name="http">The request.</param>
    /// <param name="target">What it addresses; <see langword="null"/> if that is no home, collection or item.</param>
    /// <param name="select">Returns the check for a request with a target; <see langword="null"/> if its response needs none.</param>
    /// <param name="answer">The handler.</param>
    /// <param name="refuse">Answers a failure in the front end's format.</param>
    public async Task ServeAsync(
        HttpContext http, CheckedTarget? target, Func<CheckedRequest, ResponseCheck?> select, RequestDelegate answer, Func<HttpContext, Exception, Task> refuse)
    {
        var request = new CheckedRequest(http, target, instruments.Checks);
        request.Check = target is null ? null : select(request);
        http.Features.Set(request);
        try
        {
            await (request.Check is null ? answer(http) : CheckedResponse.RunAsync(request, answer));
        }
        finally
        {
            request.Check?.Dispose();
            if (request.Report() is not null || request.HasLibraryFailed)
            {
                http.Items[FailedItem] = true;
                ServiceSample.Of(http)?.Fail();
            }
        }

        if (request.Report() is not { } failure)
            return;
        if (!http.Response.HasStarted)
            http.Response.Clear();
        await refuse(http, failure);
    }
}

/// <summary>Compares one response with the results of the request's calls.</summary>
/// <param name="kind">What it protects.</param>
internal abstract class ResponseCheck(CheckKind kind) : CallObserver, IDisposable
{
    public CheckKind Kind => kind;

    /// <summary>The first difference that was found; <see langword="null"/> while there is none.</summary>
    public string? Finding { get; private set; }

    /// <summary>The request's body was read into memory.</summary>
    public virtual void Received(ReadOnlyMemory<byte> body)
    {
    }

    /// <summary>Checks the status and the headers, which are final now.</summary>
    /// <returns>Whether the body is to be checked too.</returns>
    public abstract bool Begin(HttpResponse response);

    /// <summary>Checks further bytes of the body.</summary>
    /// <returns>How many of them may be sent. The others are passed again, with those that follow.</returns>
    public virtual int Scan(ReadOnlySpan<byte> bytes) => bytes.Length;

    /// <summary>Checks the rest of the body, and that nothing is missing.</summary>
    public virtual void End(ReadOnlySpan<byte> rest)
    {
    }

    public virtual void Dispose()
    {
    }

    /// <param name="holds">The condition.</param>
    /// <param name="finding">A constant text for the log if it does not hold.</param>
    protected void Require(bool holds, string finding) => Finding ??= holds ? null : finding;
}

/// <summary>What a request addresses, as its check reads the URL.</summary>
/// <param name="Owner">The subscriber.</param>
/// <param name="Collection">The collection, or the one that holds the item. Of a home, only the kind is set.</param>
/// <param name="Item">The item.</param>
internal sealed record CheckedTarget(SubscriberId Owner, CollectionId Collection, ItemName? Item = null)
{
    /// <summary>Whether it is the home of address books or calendars.</summary>
    public bool IsHome { get; init; }

    /// <summary>The photo folder that the URL of an item means if no such item exists.</summary>
    public CollectionId? Folder { get; init; }

    /// <summary>The address of the photos' root folder, if the URL is one of Nextcloud's.</summary>
    public string? Root { get; init; }

    /// <summary>The collection that a listing of this URL shows.</summary>
    public CollectionId Listed => Folder ?? Collection;
}
