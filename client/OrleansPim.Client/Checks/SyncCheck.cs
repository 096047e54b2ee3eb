using System.Runtime.CompilerServices;

namespace OrleansPim.Client.Checks;

/// <summary>Checks that a sync loop skips no change, and yields each page as the grain returned it.</summary>
/// <remarks>For one enumeration. It keeps only the current page.</remarks>
internal sealed class SyncCheck : CallObserver
{
    private readonly SyncChain _chain;
    private SyncPage? _unreported;
    private bool _hasSkipped;

    private SyncCheck(long since) => _chain = new SyncChain(since);

    private bool OwesChanges => _unreported is { Changes.Count: > 0 } or { Folders.Count: > 0 };

    /// <summary>Runs a sync loop under the check.</summary>
    /// <param name="subscriber">The client.</param>
    /// <param name="since">The sequence number that the caller has seen.</param>
    /// <param name="loop">The loop, given the client that it must use.</param>
    /// <param name="reports">Tests whether a value that the loop yields matches the grain's page.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <exception cref="UnavailableException">The loop skipped or altered a change. No position after a lost change is yielded.</exception>
    public static async IAsyncEnumerable<T> RunAsync<T>(
        SubscriberClient subscriber, long since, Func<SubscriberClient, CancellationToken, IAsyncEnumerable<T>> loop, Func<T, SyncPage, bool> reports,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var check = new SyncCheck(since);
        await foreach (var value in loop(subscriber.ObservedBy(check), cancellationToken).ConfigureAwait(false))
        {
            if (check._chain.IsBroken || check._hasSkipped || check._unreported is not { } page || !reports(value, page))
                throw subscriber.Fail(CheckKind.Sync, "the changes differ from those that the grain returned");
            check._unreported = null;
            yield return value;
        }

        if (check.OwesChanges || check._chain.Last is null or { Token: SyncTokenState.Valid, HasMore: true })
            throw subscriber.Fail(CheckKind.Sync, "a sync ended before its last change");
    }

    public override void Synced(SyncRequest request, SyncPage? page)
    {
        _chain.Add(request, page);
        _hasSkipped |= OwesChanges;
        _unreported = page;
    }
}

/// <summary>Follows the pages of one sync: none may start after the position that the one before it reached.</summary>
/// <param name="since">The position of the caller's token.</param>
internal sealed class SyncChain(long since)
{
    private long _reached = since;

    /// <summary>Gets the newest page.</summary>
    public SyncPage? Last { get; private set; }

    /// <summary>Gets a value indicating whether changes were skipped.</summary>
    public bool IsBroken { get; private set; }

    public void Add(SyncRequest request, SyncPage? page)
    {
        IsBroken |= request.Since > _reached;
        _reached = page is { Token: SyncTokenState.Valid } ? page.Sequence : _reached;
        Last = page;
    }
}
