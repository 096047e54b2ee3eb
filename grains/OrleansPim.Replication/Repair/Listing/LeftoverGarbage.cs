using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Listing;

/// <summary>Recognizes garbage that the collector could delete in only some regions, so that no scrub or rebuild copies erased data back.</summary>
/// <remarks>
/// A blob on a quorum is never leftover: the collector deletes in a quorum of regions or in none. A blob on fewer regions is leftover only if its ledger
/// is known not to need it, so any doubt lets it be copied. A writer that references it later first puts it on a quorum (rule G4). One call at a time.
/// </remarks>
internal sealed class LeftoverGarbage(RegionSet regions, RepairContext context)
{
    /// <summary>The number of ledgers that are read at once. After as many timeouts in a row, this instance reads no further ledger.</summary>
    public const int Lanes = 8;

    /// <summary>How long one ledger is waited for, and how long its result is reused by later calls.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private Answer? _last;
    private int _timeoutsInARow;

    /// <summary>Returns the leftover blobs.</summary>
    /// <param name="keys">Blobs that a complete region lacks, in the order of their keys.</param>
    /// <param name="held">The keys that each region listed.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<HashSet<BlobKey>> FindAsync(IEnumerable<BlobKey> keys, IReadOnlyCollection<HashSet<BlobKey>> held, CancellationToken cancellationToken)
    {
        var leftovers = new HashSet<BlobKey>();
        if (regions.FindLiveBlobsAsync is null)
            return leftovers;
        var folders = keys.Where(key => BlobCatalog.OwnerOf(key) is not null && held.Count(there => there.Contains(key)) < regions.Quorum.Size)
            .GroupBy(key => new Question(BlobCatalog.OwnerOf(key)!.Value, key.Value.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal)));
        foreach (var together in folders.Chunk(Lanes).TakeWhile(_ => _timeoutsInARow < Lanes))
        {
            var answers = await Task.WhenAll(together.Select(folder => AskAsync(folder.Key, cancellationToken)));
            foreach (var (folder, answer) in together.Zip(answers))
            {
                leftovers.UnionWith(folder.Where(key => answer.Live?.Contains(key) == false));
                (_last, _timeoutsInARow) = (answer, answer.HasTimedOut ? _timeoutsInARow + 1 : 0);
            }
        }

        return leftovers;
    }

    private async Task<Answer> AskAsync(Question question, CancellationToken cancellationToken)
    {
        if (_last is { } last && last.Question == question && context.Clock.ElapsedSince(last.At) < Timeout)
            return last;
        using var deadline = new ReplicaDeadline(context.Time, Timeout, cancellationToken);
        try
        {
            var began = context.Clock.Timestamp;
            var live = await regions.FindLiveBlobsAsync!(question.Ledger.Value, question.IsOfContent, deadline.Token);

            // A grain call times out by itself before this deadline, so a null result after 10 seconds or more counts as a timeout too.
            return new Answer(question, live, context.Clock.Timestamp, HasTimedOut: live is null && context.Clock.ElapsedSince(began) >= Timeout / 6);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new Answer(question, Live: null, context.Clock.Timestamp, HasTimedOut: true);
        }
    }

    private readonly record struct Question(LedgerId Ledger, bool IsOfContent);

    // Live has the blobs that the ledger needs, or is null if they are unknown. At is the timestamp of the answer.
    private sealed record Answer(Question Question, IReadOnlySet<BlobKey>? Live, long At, bool HasTimedOut);
}
