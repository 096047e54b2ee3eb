using OrleansPim.Contracts.History;
using OrleansPim.Portal.Changes;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.History;

/// <summary>The subscriber's newest changes in other people's collections, as far as they fall into the period of one page of the history.</summary>
/// <param name="Events">Newest first.</param>
/// <param name="Incomplete">The authors of the shares that may have more changes in this period, or that cannot be read now.</param>
internal sealed record SharedEvents(IReadOnlyList<HistoryEvent> Events, IReadOnlyList<DeviceId> Incomplete)
{
    /// <summary>The fewest events that are read from a share. Several shares divide one page length among them.</summary>
    private const int MinimumPerShare = 3;

    public static SharedEvents None { get; } = new([], []);

    public static async Task<SharedEvents> ReadAsync(Visit visit, HistoryRequest request, (DateTimeOffset After, DateTimeOffset? Until) period)
    {
        var authors = Authors.InShares(visit).ToList();
        request = request with { Before = null, Until = null, Limit = Math.Max(MinimumPerShare, request.Limit / authors.Count) };
        var pages = await Task.WhenAll(authors.Select(author => TryReadAsync(visit, author, request)));
        var events = pages.SelectMany(page => page?.Events ?? []).Where(one => one.At > period.After && !(one.At > period.Until));
        return new([.. events.OrderByDescending(one => one.At)], [.. authors.Where((_, index) => !IsComplete(pages[index]))]);

        bool IsComplete(HistoryPage? page) => page is { Earlier: null } || (page is { Events: [.., var oldest] } && oldest.At <= period.After);
    }

    /// <summary>Inserts them by time among the subscriber's own events, which keep their order.</summary>
    public List<HistoryEvent> MergeInto(IReadOnlyList<HistoryEvent> own)
    {
        var (merged, waiting) = (new List<HistoryEvent>(), new Queue<HistoryEvent>(Events));
        foreach (var one in own)
        {
            while (waiting.TryPeek(out var next) && next.At >= one.At)
                merged.Add(waiting.Dequeue());
            merged.Add(one);
        }

        return [.. merged, .. waiting];
    }

    private static async Task<HistoryPage?> TryReadAsync(Visit visit, DeviceId author, HistoryRequest request)
    {
        try
        {
            return visit.FindShare(author) is { HasReminders: null } ? null : await visit.HistoryOf(author).ReadAsync(request, visit.Cancellation);
        }
        catch (PimException)
        {
            // Another account's trouble must not hide the subscriber's own history. The page says that changes may be missing.
            return null;
        }
    }
}
