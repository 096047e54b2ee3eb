using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc4918Locking;

/// <summary>UNLOCK: releases a lock (RFC 4918 section 9.11).</summary>
internal sealed class UnlockMethod(LockTable table) : IDavMethod
{
    public string Verb => "UNLOCK";

    public Task HandleAsync(DavCall call)
    {
        var header = call.Http.Request.Headers["Lock-Token"].ToString().Trim();

        // Some clients omit the angle brackets. If they were refused, their locks would block other clients until they expire.
        var token = header is ['<', .., '>'] ? header[1..^1] : header;
        if (token.Length == 0)
            throw HttpRefusal.BadRequest("An UNLOCK request must have a Lock-Token header.");
        if (!table.Release(call.Subscriber.Id, call.Path.Href, token))
            throw new HttpRefusal(StatusCodes.Status409Conflict, "The lock token matches no lock on this URL.", Preconditions.LockTokenMatches);
        call.Answer(StatusCodes.Status204NoContent);
        return Task.CompletedTask;
    }
}
