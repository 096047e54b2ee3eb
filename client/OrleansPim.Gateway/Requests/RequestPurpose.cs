namespace OrleansPim.Gateway.Requests;

/// <summary>Tells the silos what a request is for, so that all its grain calls have one priority.</summary>
internal static class RequestPurpose
{
    /// <summary>Returns the purpose of a request's method.</summary>
    public static CallPurpose Of(HttpRequest request) => request.Method switch
    {
        "PROPFIND" or "REPORT" or "GET" or "HEAD" or "OPTIONS" => CallPurpose.Read,
        "DELETE" => CallPurpose.Deletion,
        _ => CallPurpose.Change,
    };

    /// <summary>Attaches the purpose to all later grain calls of the calling <see langword="async"/> method. Call it before the password check.</summary>
    public static void Announce(HttpRequest request) => CallContext.RaisePurpose(Of(request));
}
