namespace OrleansPim.Client.Administration;

/// <summary>The calls with which people supervise accounts and programs. They fail with an <see cref="AdministrationException"/>.</summary>
public static class AccountCalls
{
    /// <summary>Discards a subscriber's waiting invitations, replies and cancellations. That cannot be undone.</summary>
    public static Task<DroppedMessages> DropOutboxAsync(this AdministrationClient client, string id, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<DroppedMessages>(HttpMethod.Delete, $"admin/subscribers/{AdministrationCalls.Segment(id)}/outbox", null, cancellationToken);

    /// <summary>Unlinks an account from its identity at the provider. The next person whose token names the account links it.</summary>
    public static Task UnlinkAsync(this AdministrationClient client, string id, CancellationToken cancellationToken) =>
        client.Calls.TellAsync(HttpMethod.Delete, $"admin/subscribers/{AdministrationCalls.Segment(id)}/identity", null, cancellationToken);

    /// <summary>Sets how many accounts a program may suspend, delete or downgrade within 24 hours.</summary>
    public static Task<ProgramShare> GrantShareAsync(this AdministrationClient client, string name, int accounts, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<ProgramShare>(
            HttpMethod.Put, FormattableString.Invariant($"{PathOf(name)}/share?accounts={accounts}"), null, cancellationToken);

    /// <summary>Reverses the suspensions, plans, deletions, recycled numbers and revocations of one operator or program, batch by batch.</summary>
    /// <param name="client">The node.</param>
    /// <param name="name">The name of the operator or program.</param>
    /// <param name="since">The start of the period, as <see cref="RestoreTime"/> reads it.</param>
    /// <param name="until">The end of the period, or <see langword="null"/> for now.</param>
    /// <param name="isDryRun">Whether to only report the steps.</param>
    /// <param name="cancellationToken">Stops before the next batch.</param>
    public static IAsyncEnumerable<UndoneAccount> UndoActionsAsync(
        this AdministrationClient client, string name, string since, string? until, bool isDryRun, CancellationToken cancellationToken)
    {
        var path = $"{PathOf(name)}/undo?since={Uri.EscapeDataString(since)}{Parameter("until", until)}{(isDryRun ? "&dryRun=true" : "")}";
        return Paging.ReadAsync(
            (string? after) => client.Calls.SendAsync<UndonePage>(HttpMethod.Post, path + Parameter("after", after), null, cancellationToken),
            page => page.After).SelectMany(page => page.Accounts);
    }

    private static string PathOf(string name) => $"admin/operators/{AdministrationCalls.Segment(name)}";

    private static string Parameter(string name, string? value) => value is null ? "" : $"&{name}={Uri.EscapeDataString(value)}";
}
