using System.Runtime.CompilerServices;
using OrleansPim.Client;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Bulk;

/// <summary>Shows how far work over all subscribers has come, and the time left. The total is that of the node's last census.</summary>
/// <remarks>It prints to standard error if that is a terminal, so the result can go into a file. Work that ends within a second prints nothing.</remarks>
internal sealed class SubscriberProgress(AdministrationClient client, CliEnvironment environment)
{
    private const string Checked = "Subscribers checked";

    private static readonly TimeSpan FirstGap = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(30);

    private readonly ObservedPace _pace = new(environment.Time);
    private readonly HashSet<string> _found = new(StringComparer.Ordinal);
    private long _shownAt = environment.Time.GetTimestamp();
    private TimeSpan _gap = FirstGap;

    private bool IsDue => environment.ShowsProgress && environment.Time.GetElapsedTime(_shownAt) >= _gap;

    /// <summary>Reads all pages of a report that examines every subscriber.</summary>
    /// <param name="readAsync">Reads the page after an id, or the first one.</param>
    /// <param name="describe">Returns the number of subscribers that a page covers, and the id after which the next page begins.</param>
    /// <param name="cancellationToken">Stops the walk.</param>
    public async IAsyncEnumerable<TPage> WalkAsync<TPage>(
        Func<string?, Task<TPage>> readAsync, Func<TPage, (long Count, string? After)> describe, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var done = 0L;
        await foreach (var page in Paging.ReadAsync(readAsync, page => describe(page).After).ConfigureAwait(false))
        {
            yield return page;
            var (count, after) = describe(page);
            done += count;
            if (after is not null)
                await ShowAsync(Checked, done, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Reads the ids of all subscribers, page by page.</summary>
    public IAsyncEnumerable<SubscriberList> ListAsync(int pageLength, CancellationToken cancellationToken) => WalkAsync(
        after => client.ListSubscribersAsync(after, pageLength, cancellationToken),
        page => (page.Subscribers.Count, page.After),
        cancellationToken);

    /// <summary>Returns the ids of all subscribers.</summary>
    public async Task<IReadOnlyList<string>> ListAllAsync(CancellationToken cancellationToken) =>
        await ListAsync(SubscriberList.MaximumLimit, cancellationToken).SelectMany(page => page.Subscribers).ToListAsync(cancellationToken)
            .ConfigureAwait(false);

    /// <summary>Waits for a call during which the node updates its index of the subscribers.</summary>
    public Task<T> FollowIndexAsync<T>(Task<T> call, CancellationToken cancellationToken) => FollowAsync(call, ShowIndexAsync, cancellationToken);

    /// <summary>Waits for a call that runs a backup or waits for one.</summary>
    public Task<T> FollowBackupAsync<T>(Task<T> call, CancellationToken cancellationToken) =>
        FollowAsync(call, stop => ShowVaultAsync(vault => vault.Progress, stop), cancellationToken);

    /// <summary>Waits for a call that restores subscribers from the vault.</summary>
    public Task<T> FollowRestoreAsync<T>(Task<T> call, CancellationToken cancellationToken) =>
        FollowAsync(call, stop => ShowVaultAsync(vault => vault.ReadProgress, stop), cancellationToken);

    /// <summary>Waits for the work on one page of <see cref="ListAsync"/>.</summary>
    /// <param name="work">The work.</param>
    /// <param name="countDone">Returns the subscribers that are done, with those of the earlier pages.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<T> FollowPageAsync<T>(Task<T> work, Func<long> countDone, CancellationToken cancellationToken) =>
        FollowAsync(work, stop => ShowAsync(Checked, countDone(), stop), cancellationToken);

    /// <summary>Shows the progress of work on a known number of subscribers.</summary>
    public Task ShowCheckedAsync(long done, long total)
    {
        var pace = _pace.Observe(done);
        return IsDue ? PrintAsync($"{Checked}: {TimeLeft.Describe(done, total, pace)}.") : Task.CompletedTask;
    }

    /// <summary>Shows the matches of an incomplete search that have not been shown yet.</summary>
    public async Task ShowMatchesAsync(SearchResult result)
    {
        List<string> ids = [.. result.Subscribers.Select(subscriber => subscriber.Id).Where(_found.Add)];
        if (environment.ShowsProgress && ids.Count > 0)
            await environment.Error.WriteLineAsync($"Found so far: {string.Join(", ", ids)}").ConfigureAwait(false);
    }

    /// <summary>Shows the progress of the node's index.</summary>
    /// <returns>The subscribers that the running update has read; <see langword="null"/> if none runs, or the node does not tell.</returns>
    public async Task<long?> ShowIndexAsync(CancellationToken cancellationToken)
    {
        var progress = await TryAsync(client.GetIndexProgressAsync(cancellationToken)).ConfigureAwait(false);
        if (progress?.Read is { } read)
            await ShowAsync("The node is updating its list of subscribers", read, cancellationToken).ConfigureAwait(false);
        return progress?.Read;
    }

    // The progress is optional: an older node may lack the route, and the work itself reports any real failure.
    private static async Task<T?> TryAsync<T>(Task<T> call)
        where T : class
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (AdministrationException)
        {
            return null;
        }
    }

    private async Task<T> FollowAsync<T>(Task<T> call, Func<CancellationToken, Task> showAsync, CancellationToken cancellationToken)
    {
        while (environment.ShowsProgress)
        {
            await Task.WhenAny(call, Task.Delay(FirstGap, environment.Time, cancellationToken)).ConfigureAwait(false);
            if (call.IsCompleted || cancellationToken.IsCancellationRequested)
                break;
            await showAsync(cancellationToken).ConfigureAwait(false);
        }

        return await call.ConfigureAwait(false);
    }

    private async Task ShowVaultAsync(Func<VaultReport, string?> describe, CancellationToken cancellationToken)
    {
        if (!IsDue)
            return;
        var vault = await TryAsync(client.GetVaultAsync(cancellationToken)).ConfigureAwait(false);
        var text = vault is null ? null : describe(vault);
        await PrintAsync(text ?? "Waiting for the node.").ConfigureAwait(false);
    }

    private async Task ShowAsync(string label, long done, CancellationToken cancellationToken)
    {
        var pace = _pace.Observe(done);
        if (!IsDue)
            return;
        var status = await TryAsync(client.GetRegionsAsync(cancellationToken)).ConfigureAwait(false);
        await PrintAsync($"{label}: {TimeLeft.Describe(done, status?.Room?.Census?.Subscribers, pace)}.").ConfigureAwait(false);
    }

    private Task PrintAsync(string line)
    {
        _shownAt = environment.Time.GetTimestamp();
        _gap = TimeSpan.FromTicks(Math.Min(2 * _gap.Ticks, LongestGap.Ticks));
        return environment.Error.WriteLineAsync(line);
    }
}
