using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc4918Locking;

/// <summary>UNLOCK: gives a lock back (RFC 4918 section 9.11).</summary>
internal sealed class UnlockMethod(LockTable table) : IDavMethod
{
    public string Verb => "UNLOCK";

    public Task HandleAsync(DavCall call)
    {
        var header = call.Http.Request.Headers["Lock-Token"].ToString().Trim();

        // Clients exist that leave out the brackets; their locks would stand in everybody's way until they end.
        var token = header is ['<', .., '>'] ? header[1..^1] : header;
        if (token.Length == 0)
            throw HttpRefusal.BadRequest("An UNLOCK request must have a Lock-Token header.");
        if (!table.Release(call.Subscriber.Id, call.Path.Href, token))
            throw new HttpRefusal(StatusCodes.Status409Conflict, "The lock token matches no lock on this URL.", Preconditions.LockTokenMatches);
        call.Answer(StatusCodes.Status204NoContent);
        return Task.CompletedTask;
    }
}
