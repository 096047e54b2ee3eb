namespace OrleansPim.Gateway.Requests;

/// <summary>Tells whose request it is, from this gateway's memory or from a cookie that it can open, without any call.</summary>
/// <remarks>A rollout uses it to choose the version that serves the request. It grants nothing: that version authenticates the request itself.</remarks>
internal interface IKnownCallers
{
    /// <summary>Returns the subscriber; <see langword="null"/> if the request has no credential of this kind that was ever valid here.</summary>
    SubscriberId? Find(HttpContext http);
}
