namespace OrleansPim.Client.Queries;

/// <summary>Lets a host count the memory of a read before it is used. Each method may throw, which ends the read.</summary>
internal interface IReadMemory
{
    /// <summary>Counts a page of items, and further bytes.</summary>
    /// <param name="items">The page.</param>
    /// <param name="withBodies">Whether long bodies are read, one after another.</param>
    /// <param name="more">Further bytes that the result holds.</param>
    void ReservePage(IEnumerable<Item?> items, bool withBodies, long more);

    /// <summary>Raises the memory for the result to an amount.</summary>
    void ReserveResponse(long bytes);

    /// <summary>Counts the objects that a contact or calendar object is parsed into.</summary>
    void ReserveParsedItem(ReadOnlySpan<byte> body);
}
