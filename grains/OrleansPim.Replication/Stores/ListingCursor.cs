namespace OrleansPim.Replication.Stores;

/// <summary>Records how far a request for one page of a listing has advanced through a provider's empty pages, so that a retry resumes there.</summary>
/// <remarks>
/// Use a cursor only for the attempts of one request to one store, one attempt at a time. A later listing must not reuse it, because it would skip the blobs
/// that were written in the meantime.
/// </remarks>
public sealed class ListingCursor
{
    /// <summary>Gets the provider's token for the next page, or <see langword="null"/> if no page has been passed.</summary>
    public string? Continuation { get; private set; }

    /// <summary>Gets the number of empty pages that have been passed.</summary>
    public int EmptyPages { get; private set; }

    /// <summary>Records that the provider returned a page without any blob to report.</summary>
    /// <param name="continuation">The provider's token for the next page.</param>
    public void Advance(string continuation) => (Continuation, EmptyPages) = (continuation, EmptyPages + 1);
}
