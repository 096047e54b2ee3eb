namespace OrleansPim.Client.Testing;

/// <summary>The failure to inject into the next change.</summary>
public enum NextAnswer
{
    /// <summary>Nothing changes, as when too few regions respond. Throws <see cref="UnavailableException"/>.</summary>
    Unavailable = 1,

    /// <summary>Nothing changes, as when another writer commits first. Throws <see cref="ConflictException"/>.</summary>
    Conflict = 2,

    /// <summary>The change commits, but the response is lost. Throws <see cref="UnknownOutcomeException"/>.</summary>
    UnknownButDone = 3,

    /// <summary>The change does not commit, but the caller cannot know that. Throws <see cref="UnknownOutcomeException"/>.</summary>
    UnknownAndNotDone = 4,
}
