using System.Runtime.CompilerServices;

namespace OrleansPim.Client.Checks;

/// <summary>Checks that a paging loop reads every page of a collection, and yields exactly what those pages hold.</summary>
/// <remarks>For one enumeration. It keeps at most the current page.</remarks>
internal sealed class ListingCheck
{
    private readonly Queue<object?> _unreported = new();
    private readonly PageChain _chain;

    private ListingCheck(ListRequest first) => _chain = new PageChain(first.After);

    /// <summary>Runs a paging loop under the check.</summary>
    /// <param name="subscriber">Reads the pages.</param>
    /// <param name="first">The caller's request.</param>
    /// <param name="loop">The loop, given the function with which it reads a page.</param>
    /// <param name="expected">What the loop must yield for a page.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <exception cref="UnavailableException">The loop lost, added or replaced something. This is thrown in place of the enumeration's end.</exception>
    public static async IAsyncEnumerable<T> RunAsync<T>(
        ISubscriberClient subscriber, ListRequest first, Func<Func<ListRequest, Task<ItemPage?>>, IAsyncEnumerable<T>> loop,
        Func<ItemPage?, IEnumerable<T>> expected, [EnumeratorCancellation] CancellationToken cancellationToken)
        where T : class?
    {
        var check = new ListingCheck(first);
        await foreach (var value in loop(ReadAsync).ConfigureAwait(false))
        {
            if (check._chain.IsBroken || !check._unreported.TryDequeue(out var next) || !ReferenceEquals(next, value))
                throw Fail("a listing differs from its pages");
            yield return value;
        }

        if (!check._chain.IsComplete || check._unreported.Count > 0)
            throw Fail("a listing ended before its last item");

        async Task<ItemPage?> ReadAsync(ListRequest request)
        {
            var page = await subscriber.ListAsync(request, cancellationToken).ConfigureAwait(false);
            check._chain.Add(request, page);
            foreach (var value in expected(page))
                check._unreported.Enqueue(value);
            return page;
        }

        UnavailableException Fail(string finding) => (subscriber as SubscriberClient)?.Fail(CheckKind.Listing, finding) ?? FailedChecks.ExceptionOf(finding);
    }
}

/// <summary>Follows the pages of one listing: each must start where the one before it ended.</summary>
/// <param name="start">The name after which the listing starts.</param>
internal sealed class PageChain(ItemName? start)
{
    private ItemName? _next = start;

    /// <summary>Gets the number of pages so far.</summary>
    public int Count { get; private set; }

    /// <summary>Gets a value indicating whether a page was skipped or repeated.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>Gets a value indicating whether all pages were read.</summary>
    public bool IsComplete => Count > 0 && _next is null && !IsBroken;

    public void Add(ListRequest request, ItemPage? page)
    {
        IsBroken |= IsComplete || request.After != _next;
        _next = page?.After;
        Count++;
    }
}
