using System.Globalization;
using System.Net;

namespace OrleansPim.Client.Administration;

/// <summary>A typed HTTP client for a node's admin API.</summary>
/// <remarks>Thread-safe. Never retries. Every method throws <see cref="AdministrationException"/>.</remarks>
public sealed class AdministrationClient
{
    internal AdministrationCalls Calls { get; }

    /// <summary>Creates a client.</summary>
    /// <param name="http">
    /// An HTTP client with the admin API's URL as <see cref="HttpClient.BaseAddress"/> and the timeout per call as <see cref="HttpClient.Timeout"/>.
    /// </param>
    /// <param name="token">The bearer token.</param>
    public AdministrationClient(HttpClient http, string token)
        : this(new AdministrationCalls(http, token))
    {
    }

    private AdministrationClient(AdministrationCalls calls) => Calls = calls;

    /// <summary>Gets the client for operators, approvals and the audit log.</summary>
    public TrustClient Trust => new(Calls);

    /// <summary>Returns a client for an admin action on a list that spans several calls, so that one two-person approval covers the whole list.</summary>
    /// <param name="parts">The digests of the parts of the list, one per call; at most <see cref="ListDigest.MaximumParts"/>.</param>
    public AdministrationClient ForList(IReadOnlyList<ListDigest> parts) => new(Calls.ForList(parts));

    /// <summary>Provisions a subscriber.</summary>
    /// <param name="id">The subscriber id.</param>
    /// <param name="device">The first device's label; <see langword="null"/> for the node's default.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<SubscriberAdded> AddSubscriberAsync(string id, string? device, CancellationToken cancellationToken) =>
        SendAsync<SubscriberAdded>(
            HttpMethod.Post,
            device is null ? Subscriber(id) : $"{Subscriber(id)}?device={Uri.EscapeDataString(device)}",
            cancellationToken);

    /// <summary>
    /// Adds one part of the subscriber list named <paramref name="list"/>. A subscriber that already existed has neither a report nor a failure.
    /// </summary>
    public Task<IReadOnlyList<SubscriberOutcome<FirstSecret>>> AddSubscribersAsync(string list, NewSubscribers part, CancellationToken cancellationToken) =>
        SendAsync<IReadOnlyList<SubscriberOutcome<FirstSecret>>>(
            HttpMethod.Post, $"admin/subscribers?list={Uri.EscapeDataString(list)}", part, cancellationToken);

    /// <summary>Creates a new one-time link for each subscriber who has never had a device. Other subscribers have neither a report nor a failure.</summary>
    /// <param name="ids">The subscriber ids: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="days">The number of days for which the links are valid.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<IReadOnlyList<SubscriberOutcome<FirstSecret>>> ReissueLinksAsync(IReadOnlyList<string> ids, int days, CancellationToken cancellationToken) =>
        SendAsync<IReadOnlyList<SubscriberOutcome<FirstSecret>>>(
            HttpMethod.Post, FormattableString.Invariant($"admin/reissue-links?days={days}"), ids, cancellationToken);

    /// <summary>Gets a subscriber's statistics.</summary>
    public Task<SubscriberFigures> GetSubscriberAsync(string id, CancellationToken cancellationToken) =>
        SendAsync<SubscriberFigures>(HttpMethod.Get, Subscriber(id), cancellationToken);

    /// <summary>Lists one page of subscribers.</summary>
    /// <param name="after">The id after which the page starts, or <see langword="null"/> for the first page.</param>
    /// <param name="limit">The page size: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<SubscriberList> ListSubscribersAsync(string? after, int limit, CancellationToken cancellationToken) =>
        SendAsync<SubscriberList>(
            HttpMethod.Get,
            after is null ? $"admin/subscribers?limit={limit}" : $"admin/subscribers?limit={limit}&after={Uri.EscapeDataString(after)}",
            cancellationToken);

    /// <summary>Finds 1 to <see cref="SearchResult.MaximumLimit"/> subscribers by id, parts of a name, phone number or e-mail address.</summary>
    public Task<SearchResult> FindSubscribersAsync(string text, int limit, CancellationToken cancellationToken) =>
        SendAsync<SearchResult>(HttpMethod.Get, $"admin/search?limit={limit}&text={Uri.EscapeDataString(text)}", cancellationToken);

    /// <summary>Gets the progress of the index that searches use.</summary>
    internal Task<IndexProgress> GetIndexProgressAsync(CancellationToken cancellationToken) =>
        SendAsync<IndexProgress>(HttpMethod.Get, "admin/search/progress", cancellationToken);

    /// <summary>Gets the affected subscribers within one page of all subscribers.</summary>
    /// <param name="after">The id after which the page starts, or <see langword="null"/> for the first page.</param>
    /// <param name="limit">The page size: 1 to <see cref="ImpactPage.MaximumLimit"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<ImpactPage> GetImpactAsync(string? after, int limit, CancellationToken cancellationToken) => SendAsync<ImpactPage>(
        HttpMethod.Get,
        after is null ? $"admin/impact?limit={limit}" : $"admin/impact?limit={limit}&after={Uri.EscapeDataString(after)}",
        cancellationToken);

    /// <summary>Gets the service versions that wrote to one page of subscribers.</summary>
    /// <param name="since">The start of the period, or <see langword="null"/> for the whole history.</param>
    /// <param name="after">The id after which the page starts, or <see langword="null"/> for the first page.</param>
    /// <param name="limit">The page size: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<ReleasePage> GetReleasesAsync(string? since, string? after, int limit, CancellationToken cancellationToken) => SendAsync<ReleasePage>(
        HttpMethod.Get,
        $"admin/releases?limit={limit}&since={Uri.EscapeDataString(since ?? string.Empty)}&after={Uri.EscapeDataString(after ?? string.Empty)}",
        cancellationToken);

    /// <summary>Restores a subscriber's items that a service version overwrote or deleted.</summary>
    /// <param name="id">The subscriber id.</param>
    /// <param name="release">The version whose changes are reverted.</param>
    /// <param name="since">The inclusive start of the period to revert, or <see langword="null"/> for no lower bound.</param>
    /// <param name="until">The exclusive end of the period to revert, or <see langword="null"/> for no upper bound.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<RevertReport> RevertAsync(string id, string release, string? since, string? until, CancellationToken cancellationToken) =>
        SendAsync<RevertReport>(
            HttpMethod.Post,
            $"{Subscriber(id)}/revert?release={Uri.EscapeDataString(release)}&since={Uri.EscapeDataString(since ?? string.Empty)}&until={Uri.EscapeDataString(until ?? string.Empty)}",
            cancellationToken);

    /// <summary>Restores the items that a service version overwrote or deleted, for several subscribers.</summary>
    /// <param name="ids">The subscriber ids: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="release">The version whose changes are reverted.</param>
    /// <param name="since">The inclusive start of the period to revert, or <see langword="null"/> for no lower bound.</param>
    /// <param name="until">The exclusive end of the period to revert, or <see langword="null"/> for no upper bound.</param>
    /// <param name="cancellationToken">Cancels the wait, but not work that has already started.</param>
    /// <returns>The outcome for each subscriber, in order. Safe to repeat: items that are already restored are skipped.</returns>
    public Task<IReadOnlyList<SubscriberOutcome<RevertReport>>> RevertAsync(
        IReadOnlyList<string> ids, string release, string? since, string? until, CancellationToken cancellationToken) => SendAsync<IReadOnlyList<SubscriberOutcome<RevertReport>>>(
        HttpMethod.Post,
        $"admin/revert?release={Uri.EscapeDataString(release)}&since={Uri.EscapeDataString(since ?? string.Empty)}&until={Uri.EscapeDataString(until ?? string.Empty)}",
        ids,
        cancellationToken);

    /// <summary>Creates an app password for an additional device.</summary>
    public Task<SubscriberAdded> AddDeviceAsync(string id, string device, CancellationToken cancellationToken) =>
        SendAsync<SubscriberAdded>(HttpMethod.Post, Device(id, device), cancellationToken);

    /// <summary>Revokes a device's app password.</summary>
    public Task RevokeDeviceAsync(string id, string device, CancellationToken cancellationToken) => this.RevokeOrQueueAsync(id, device, cancellationToken);

    /// <summary>Reinstates a revoked device with its existing password.</summary>
    public Task ReturnDeviceAsync(string id, string device, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Post, $"{Device(id, device)}/return", body: null, cancellationToken);

    /// <summary>Deletes an account. The account can be restored for a limited time.</summary>
    public Task<AccountDeleted> DeleteAccountAsync(string id, CancellationToken cancellationToken) =>
        SendAsync<AccountDeleted>(HttpMethod.Delete, Subscriber(id), cancellationToken);

    /// <summary>Restores a deleted account and its devices.</summary>
    public Task ReturnAccountAsync(string id, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Post, $"{Subscriber(id)}/return", body: null, cancellationToken);

    /// <summary>Discards a subscriber's waiting invitations, replies and cancellations. That cannot be undone.</summary>
    public Task<DroppedMessages> DropOutboxAsync(string id, CancellationToken cancellationToken) =>
        SendAsync<DroppedMessages>(HttpMethod.Delete, $"{Subscriber(id)}/outbox", cancellationToken);

    /// <summary>Unlinks an account from its identity at the provider. The next person whose token names the account links it.</summary>
    public Task UnlinkAsync(string id, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Delete, $"{Subscriber(id)}/identity", null, cancellationToken);

    /// <summary>Signs all devices of an account out, ends its links, codes and secret URLs, and pauses its shares.</summary>
    public Task SecureAsync(string id, CancellationToken cancellationToken) => TellAsync(HttpMethod.Post, $"{Subscriber(id)}/secure", null, cancellationToken);

    /// <summary>Sets how many accounts a program may suspend, delete or downgrade within 24 hours.</summary>
    public Task<ProgramShare> GrantShareAsync(string name, int accounts, CancellationToken cancellationToken) =>
        SendAsync<ProgramShare>(
            HttpMethod.Put, FormattableString.Invariant($"{Operator(name)}/share?accounts={accounts}"), cancellationToken);

    /// <summary>Reverses the suspensions, plans, deletions, recycled numbers and revocations of one operator or program, batch by batch.</summary>
    /// <param name="name">The name of the operator or program.</param>
    /// <param name="since">The start of the period, as <see cref="RestoreTime"/> reads it.</param>
    /// <param name="until">The end of the period, or <see langword="null"/> for now.</param>
    /// <param name="isDryRun">Whether to only report the steps.</param>
    /// <param name="cancellationToken">Stops before the next batch.</param>
    public IAsyncEnumerable<UndoneAccount> UndoActionsAsync(string name, string since, string? until, bool isDryRun, CancellationToken cancellationToken)
    {
        var path = $"{Operator(name)}/undo?since={Uri.EscapeDataString(since)}{Parameter("until", until)}{(isDryRun ? "&dryRun=true" : "")}";
        return Paging.ReadAsync(
            (string? after) => SendAsync<UndonePage>(HttpMethod.Post, path + Parameter("after", after), cancellationToken),
            page => page.After).SelectMany(page => page.Accounts);
    }

    /// <summary>Restores some or all of a subscriber's data to an earlier point by committing new changes.</summary>
    /// <param name="id">The subscriber id.</param>
    /// <param name="order">The restore point and the scope of the restore.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the restore.</param>
    public Task<RestoreReport> RestoreAsync(string id, RestoreOrder order, CancellationToken cancellationToken) =>
        SendAsync<RestoreReport>(HttpMethod.Post, $"{Subscriber(id)}/restore?{order.ToQuery()}", cancellationToken);

    /// <summary>Reports what <see cref="RestoreAsync(string, RestoreOrder, CancellationToken)"/> would do, without changing anything.</summary>
    /// <param name="id">The subscriber id.</param>
    /// <param name="order">The restore point and the scope of the restore.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<RestoreReport> PreviewRestoreAsync(string id, RestoreOrder order, CancellationToken cancellationToken) =>
        SendAsync<RestoreReport>(HttpMethod.Get, $"{Subscriber(id)}/restore?{order.ToQuery()}", cancellationToken);

    /// <summary>Restores some or all of the data of several subscribers to an earlier point.</summary>
    /// <param name="ids">The subscriber ids: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="order">The restore point and the scope of the restore.</param>
    /// <param name="isDryRun">Whether to report what would be done without changing anything.</param>
    /// <param name="cancellationToken">Cancels the wait, but not work that has already started.</param>
    /// <returns>The outcome for each subscriber, in order. Safe to repeat: subscribers already restored to the same point are skipped.</returns>
    public Task<IReadOnlyList<SubscriberOutcome<RestoreReport>>> RestoreAsync(
        IReadOnlyList<string> ids, RestoreOrder order, bool isDryRun, CancellationToken cancellationToken) => SendAsync<IReadOnlyList<SubscriberOutcome<RestoreReport>>>(
        HttpMethod.Post, $"admin/restore?{order.ToQuery()}&dryRun={(isDryRun ? "true" : "false")}", ids, cancellationToken);

    /// <summary>Gets the mass deletions in one page of subscribers, except those that were undone or marked as intentional.</summary>
    /// <param name="since">The earliest start of a deletion, or <see langword="null"/> for all.</param>
    /// <param name="after">The id after which the page starts, or <see langword="null"/> for the first page.</param>
    /// <param name="limit">The page size: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<MassDeletionPage> GetMassDeletionsAsync(string? since, string? after, int limit, CancellationToken cancellationToken) =>
        SendAsync<MassDeletionPage>(
            HttpMethod.Get,
            $"admin/mass-deletions?limit={limit}&since={Uri.EscapeDataString(since ?? string.Empty)}&after={Uri.EscapeDataString(after ?? string.Empty)}",
            cancellationToken);

    /// <summary>Restores the items that the newest mass deletion removed from all collections, by committing new changes.</summary>
    /// <param name="id">The subscriber id.</param>
    /// <param name="since">
    /// A time, to undo all mass deletions since then; or <see langword="null"/> to undo what the device behind the newest mass deletion wiped within
    /// <see cref="MassDeletion.Window"/>.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait, but not work that has already started.</param>
    public Task<RestoreReport> UndeleteAsync(string id, string? since, CancellationToken cancellationToken) => SendAsync<RestoreReport>(
        HttpMethod.Post, $"{Subscriber(id)}/undelete{(since is null ? "" : $"?since={Uri.EscapeDataString(since)}")}", cancellationToken);

    /// <summary>Resyncs the devices of some subscribers. A deleted account has neither a report nor a failure.</summary>
    /// <param name="ids">The subscriber ids: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="tags">Which ETags change.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<IReadOnlyList<SubscriberOutcome<ResyncReport>>> ResyncAsync(IReadOnlyList<string> ids, ResyncTags tags, CancellationToken cancellationToken) =>
        SendAsync<IReadOnlyList<SubscriberOutcome<ResyncReport>>>(
            HttpMethod.Post, $"admin/resync?photos={tags == ResyncTags.RenewWithPhotos}&plainETags={tags == ResyncTags.Plain}", ids, cancellationToken);

    /// <summary>Ends the listing pauses of several subscribers. Their devices then delete what the accounts lack.</summary>
    /// <param name="ids">The subscriber ids: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="isDryRun">Whether to report what would be done without changing anything.</param>
    /// <param name="cancellationToken">Cancels the wait, but not work that has already started.</param>
    /// <returns>The outcome for each subscriber, in order. Safe to repeat: subscribers without a pause are skipped.</returns>
    public Task<IReadOnlyList<SubscriberOutcome<ResumedListings>>> ResumeListingsAsync(
        IReadOnlyList<string> ids, bool isDryRun, CancellationToken cancellationToken) => SendAsync<IReadOnlyList<SubscriberOutcome<ResumedListings>>>(
        HttpMethod.Post, $"admin/resume-listings?dryRun={(isDryRun ? "true" : "false")}", ids, cancellationToken);

    /// <summary>Lifts the hold on a subscriber whose newest changes are permanently lost.</summary>
    public Task<AcceptedLoss> AcceptLossAsync(string id, CancellationToken cancellationToken) =>
        SendAsync<AcceptedLoss>(HttpMethod.Post, $"{Subscriber(id)}/accept-loss", cancellationToken);

    /// <summary>Lifts the hold on a subscriber for whom the regions store several histories, and continues from the chosen one.</summary>
    /// <param name="id">The subscriber id.</param>
    /// <param name="history">The name of the history, as listed in the refusal of a call without one.</param>
    /// <param name="cancellationToken">Cancels the wait, but not work that has already started.</param>
    public Task<AcceptedLoss> AcceptLossAsync(string id, string history, CancellationToken cancellationToken) =>
        SendAsync<AcceptedLoss>(HttpMethod.Post, $"{Subscriber(id)}/accept-loss?history={Uri.EscapeDataString(history)}", cancellationToken);

    /// <summary>Lifts the holds on several subscribers whose newest changes are permanently lost.</summary>
    /// <param name="ids">The subscriber ids: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="isDryRun">Whether to report what would be done without changing anything.</param>
    /// <param name="cancellationToken">Cancels the wait, but not work that has already started.</param>
    /// <returns>The outcome for each subscriber, in order. Safe to repeat: subscribers that are not on hold are skipped.</returns>
    public Task<IReadOnlyList<SubscriberOutcome<AcceptedLoss>>> AcceptLossAsync(
        IReadOnlyList<string> ids, bool isDryRun, CancellationToken cancellationToken) => SendAsync<IReadOnlyList<SubscriberOutcome<AcceptedLoss>>>(
        HttpMethod.Post, $"admin/accept-loss?dryRun={(isDryRun ? "true" : "false")}", ids, cancellationToken);

    /// <summary>Gets the state of forced recovery and the next step.</summary>
    public Task<RecoveryReport> GetRecoveryAsync(CancellationToken cancellationToken) =>
        SendAsync<RecoveryReport>(HttpMethod.Get, "admin/recovery", cancellationToken);

    /// <summary>Starts a forced recovery, or resumes an interrupted one.</summary>
    public Task<RecoveryReport> BeginRecoveryAsync(CancellationToken cancellationToken) =>
        SendAsync<RecoveryReport>(HttpMethod.Post, "admin/recovery", cancellationToken);

    /// <summary>Ends a forced recovery after all subscribers have been checked.</summary>
    public Task<RecoveryReport> EndRecoveryAsync(Guid id, CancellationToken cancellationToken) =>
        SendAsync<RecoveryReport>(HttpMethod.Delete, $"admin/recovery/{id}", cancellationToken);

    /// <summary>Checks subscribers during a forced recovery, or lifts their holds.</summary>
    public Task<RecoveryPage> RecoverAsync(RecoveryRequest request, CancellationToken cancellationToken) =>
        SendAsync<RecoveryPage>(HttpMethod.Post, "admin/recovery/subscribers", request, cancellationToken);

    /// <summary>After a loss, adds a subscriber who had no account before it, and who is therefore not put on hold.</summary>
    /// <param name="id">The subscriber id.</param>
    /// <param name="device">The first device's label, or <see langword="null"/> for the node's default.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<SubscriberAdded> AddNewSubscriberAsync(string id, string? device, CancellationToken cancellationToken) => SendAsync<SubscriberAdded>(
        HttpMethod.Post,
        $"{Subscriber(id)}?isNew=true{(device is null ? string.Empty : $"&device={Uri.EscapeDataString(device)}")}",
        cancellationToken);

    /// <summary>Ends the mode after a loss in which new accounts are created on hold. Existing holds remain.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<RecoveryReport> EndTotalLossAsync(CancellationToken cancellationToken) =>
        SendAsync<RecoveryReport>(HttpMethod.Delete, "admin/recovery/total-loss", cancellationToken);

    /// <summary>Gets the state of the regions.</summary>
    public Task<RegionsReport> GetRegionsAsync(CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Get, "admin/regions", cancellationToken);

    /// <summary>Lists the cluster's silos and gateways, silos first.</summary>
    public Task<IReadOnlyList<ProcessFigures>> GetProcessesAsync(CancellationToken cancellationToken) =>
        SendAsync<IReadOnlyList<ProcessFigures>>(HttpMethod.Get, "admin/processes", cancellationToken);

    /// <summary>Quarantines a region: it has no vote until it is rebuilt.</summary>
    public Task<RegionsReport> QuarantineAsync(string region, CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Post, $"{Region(region)}/quarantine", cancellationToken);

    /// <summary>Starts or resumes the rebuild of a quarantined region.</summary>
    /// <param name="region">The region name.</param>
    /// <param name="admits">Whether the region regains its vote once all its data is verified.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<RegionsReport> RebuildAsync(string region, bool admits, CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Post, $"{Region(region)}/rebuild?admit={(admits ? "true" : "false")}", cancellationToken);

    /// <summary>Admits a rebuilt region, which regains its vote.</summary>
    public Task<RegionsReport> AdmitAsync(string region, CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Post, $"{Region(region)}/admit", cancellationToken);

    /// <summary>Starts or resumes replacing one region with another.</summary>
    /// <param name="region">The region to replace.</param>
    /// <param name="by">The standby region that replaces it.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<RegionsReport> ReplaceAsync(string region, string by, CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Post, $"{Region(region)}/replacement?by={Uri.EscapeDataString(by)}", cancellationToken);

    /// <summary>Cancels an unfinished replacement. The original region is rebuilt.</summary>
    /// <param name="region">The region that was being replaced.</param>
    /// <param name="by">The region that was to replace it.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<RegionsReport> GiveUpReplacementAsync(string region, string by, CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Delete, $"{Region(region)}/replacement?by={Uri.EscapeDataString(by)}", cancellationToken);

    /// <summary>Rewrites the files of the folder regions, one at a time, without the bytes of replaced and deleted data. It copies all their data.</summary>
    /// <remarks>It needs a single node or a silo of 0.6.0 or later.</remarks>
    /// <param name="cancellationToken">Cancels the wait and the remaining regions.</param>
    public Task<IReadOnlyList<CompactionReport>> CompactRegionsAsync(CancellationToken cancellationToken) =>
        SendAsync<IReadOnlyList<CompactionReport>>(HttpMethod.Post, "admin/compaction", cancellationToken);

    /// <summary>Starts or resumes authenticating (sealing) all records in the regions. <see cref="RegionsReport.Seals"/> reports the progress.</summary>
    public Task<RegionsReport> SealAsync(CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Post, "admin/seals", cancellationToken);

    /// <summary>Gets the state of the keys and of their rotation, and the cost of rewriting all blobs.</summary>
    /// <remarks>It needs a silo of 0.6.0 or later.</remarks>
    public Task<KeysReport> GetKeysAsync(CancellationToken cancellationToken) =>
        SendAsync<KeysReport>(HttpMethod.Get, "admin/keys", cancellationToken);

    /// <summary>Starts a key rotation, or resumes an unfinished one. <see cref="GetKeysAsync"/> reports the progress.</summary>
    /// <remarks>It needs a silo of 0.6.0 or later.</remarks>
    /// <param name="rewritesPhotos">Whether the existing photos are encrypted with the new key too, at the cost of <see cref="KeysReport.Rewrite"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<KeysReport> RotateKeyAsync(bool rewritesPhotos, CancellationToken cancellationToken) =>
        SendAsync<KeysReport>(HttpMethod.Post, $"admin/keys/rotation?rewritePhotos={rewritesPhotos}", cancellationToken);

    /// <summary>Gets the state of the backup vault.</summary>
    public Task<VaultReport> GetVaultAsync(CancellationToken cancellationToken) => SendAsync<VaultReport>(HttpMethod.Get, "admin/vault", cancellationToken);

    /// <summary>Runs a backup, and returns when the vault is up to date.</summary>
    public Task<VaultReport> RunVaultAsync(CancellationToken cancellationToken) => SendAsync<VaultReport>(HttpMethod.Post, "admin/vault/runs", cancellationToken);

    /// <summary>Runs a backup, optionally starting a new vault if the previous one is gone, and returns when the vault is up to date.</summary>
    public Task<VaultReport> RunVaultAsync(bool mayBegin, CancellationToken cancellationToken) =>
        SendAsync<VaultReport>(HttpMethod.Post, $"admin/vault/runs{(mayBegin ? "?begin=true" : "")}", cancellationToken);

    /// <summary>Generates a recovery key. The key has no effect until it is passed to <see cref="SetRecoveryKeyAsync"/>.</summary>
    public Task<RecoveryKeyReport> NewRecoveryKeyAsync(CancellationToken cancellationToken) =>
        SendAsync<RecoveryKeyReport>(HttpMethod.Get, "admin/vault/recovery-key", cancellationToken);

    /// <summary>Generates a recovery key, even if the key comes from the settings, as in a cluster. See <see cref="RecoveryKeyReport.ForSettings"/>.</summary>
    public Task<RecoveryKeyReport> ProposeRecoveryKeyAsync(CancellationToken cancellationToken) =>
        SendAsync<RecoveryKeyReport>(HttpMethod.Get, "admin/vault/recovery-key?orForSettings=true", cancellationToken);

    /// <summary>Locks the vault's keys and secrets with a recovery key from now on, and returns when they are locked.</summary>
    public Task<VaultReport> SetRecoveryKeyAsync(RecoveryKeyReport key, CancellationToken cancellationToken) =>
        SendAsync<VaultReport>(HttpMethod.Put, "admin/vault/recovery-key", key, cancellationToken);

    /// <summary>Restores a subscriber from the backup vault by committing new entries.</summary>
    public Task<RestoreReport> RestoreFromVaultAsync(string id, VaultRestoreOrder order, CancellationToken cancellationToken) =>
        SendAsync<RestoreReport>(HttpMethod.Post, $"admin/vault/restores/{Uri.EscapeDataString(id)}?{order.ToQuery()}", cancellationToken);

    /// <summary>Restores up to <see cref="SubscriberList.MaximumLimit"/> subscribers from the backup vault by committing new entries.</summary>
    public Task<IReadOnlyList<SubscriberOutcome<RestoreReport>>> RestoreFromVaultAsync(
        IReadOnlyList<string> ids, VaultRestoreOrder order, CancellationToken cancellationToken) =>
        SendAsync<IReadOnlyList<SubscriberOutcome<RestoreReport>>>(HttpMethod.Post, $"admin/vault/restores?{order.ToQuery()}", ids, cancellationToken);

    /// <summary>Reports where the regions and the vault diverge for a subscriber in <see cref="VaultReport.Forked"/>.</summary>
    public Task<VaultForkReport> GetVaultForkAsync(string id, CancellationToken cancellationToken) =>
        SendAsync<VaultForkReport>(HttpMethod.Get, $"admin/vault/forks/{Uri.EscapeDataString(id)}", cancellationToken);

    /// <summary>Accepts the regions' history as the valid one for the given subscribers. The vault keeps its earlier data.</summary>
    /// <param name="ids">The subscriber ids: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="reason">The reason, which is stored in the vault.</param>
    /// <param name="isDryRun">Whether to report how the histories differ without changing anything.</param>
    /// <param name="cancellationToken">Cancels the wait, but not work that has already started.</param>
    /// <returns>The outcome for each subscriber, in order. Safe to repeat: subscribers whose history continues the vault's are skipped.</returns>
    public Task<IReadOnlyList<SubscriberOutcome<VaultForkReport>>> AcceptVaultForksAsync(
        IReadOnlyList<string> ids, string reason, bool isDryRun, CancellationToken cancellationToken) => SendAsync<IReadOnlyList<SubscriberOutcome<VaultForkReport>>>(
        HttpMethod.Post, $"admin/vault/forks?reason={Uri.EscapeDataString(reason)}&dryRun={(isDryRun ? "true" : "false")}", ids, cancellationToken);

    /// <summary>Starts a scrub, which compares and verifies all data.</summary>
    public Task<ScrubReport> BeginScrubAsync(CancellationToken cancellationToken) =>
        SendAsync<ScrubReport>(HttpMethod.Post, "admin/scrub", cancellationToken);

    /// <summary>Gets the progress of the scrub.</summary>
    public Task<ScrubReport> GetScrubAsync(CancellationToken cancellationToken) =>
        SendAsync<ScrubReport>(HttpMethod.Get, "admin/scrub", cancellationToken);

    /// <summary>Reads and verifies all of a subscriber's data in every region.</summary>
    public Task<VerificationReport> VerifyAsync(string id, CancellationToken cancellationToken) =>
        SendAsync<VerificationReport>(HttpMethod.Get, $"{Subscriber(id)}/verification", cancellationToken);

    /// <summary>Finds a subscriber's blobs that nothing within the retention window references. Deletes nothing.</summary>
    public Task<GarbageReport> FindGarbageAsync(string id, CancellationToken cancellationToken) =>
        SendAsync<GarbageReport>(HttpMethod.Get, $"{Subscriber(id)}/garbage", cancellationToken);

    /// <summary>Condemns a subscriber's unreferenced blobs (marks them for deletion), and deletes those whose grace period has passed.</summary>
    /// <param name="id">The subscriber id.</param>
    /// <param name="grace">How long a blob must have been condemned before it is deleted: up to 30 days.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<CollectionReport> CollectGarbageAsync(string id, TimeSpan grace, CancellationToken cancellationToken) =>
        SendAsync<CollectionReport>(
            HttpMethod.Post,
            string.Create(CultureInfo.InvariantCulture, $"{Subscriber(id)}/garbage?grace={grace.TotalSeconds}"),
            cancellationToken);

    /// <summary>Permanently switches the deployment to the newest storage format. Refused while an older process is running. Safe to repeat.</summary>
    public Task<UpgradeReport> FinalizeUpgradeAsync(CancellationToken cancellationToken) =>
        SendAsync<UpgradeReport>(HttpMethod.Post, "admin/upgrade/finalization", cancellationToken);

    /// <summary>Verifies the production checklist on a single node, or on the cluster of the responding silo. Changes nothing.</summary>
    public Task<CheckReport> CheckAsync(CancellationToken cancellationToken) => SendAsync<CheckReport>(HttpMethod.Get, "admin/check", cancellationToken);

    /// <summary>Tests mail, invitations and the reply mailbox, without retries. Takes up to 3 minutes. Refused if the node has no mail server.</summary>
    public Task<MailTestReport> SendTestMailAsync(string to, CancellationToken cancellationToken) =>
        SendAsync<MailTestReport>(HttpMethod.Post, $"admin/mail/test?to={Uri.EscapeDataString(to)}", cancellationToken);

    /// <summary>Collects the garbage of the subscribers that are due within the next page of all subscribers.</summary>
    /// <param name="after">The previous page's <see cref="GarbagePage.After"/>, or <see langword="null"/> to begin a run or resume an interrupted one.</param>
    /// <param name="limit">The page size: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="examinesAll">Whether to examine every subscriber, due or not.</param>
    /// <param name="grace">How long a blob must have been condemned before it is deleted: up to 30 days.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<GarbagePage> CollectGarbagePageAsync(string? after, int limit, bool examinesAll, TimeSpan grace, CancellationToken cancellationToken) =>
        SendAsync<GarbagePage>(
            HttpMethod.Post,
            string.Create(
                CultureInfo.InvariantCulture,
                $"admin/garbage?grace={grace.TotalSeconds}&all={examinesAll}&limit={limit}&after={Uri.EscapeDataString(after ?? string.Empty)}"),
            cancellationToken);

    /// <summary>Compares the contents of all regions. Reads all data, so it can take a long time.</summary>
    public Task<ReplicasReport> GetReplicasAsync(CancellationToken cancellationToken) =>
        SendAsync<ReplicasReport>(HttpMethod.Get, "admin/replicas", cancellationToken);

    /// <summary>Lists the injected faults.</summary>
    public Task<FaultsReport> GetFaultsAsync(CancellationToken cancellationToken) =>
        SendAsync<FaultsReport>(HttpMethod.Get, "admin/faults", cancellationToken);

    /// <summary>Injects a fault into a region, and returns when the fault is active.</summary>
    public Task<FaultReport> InjectFaultAsync(string region, FaultRequest fault, CancellationToken cancellationToken) =>
        SendAsync<FaultReport>(HttpMethod.Post, $"admin/faults/{Segment(region)}", fault, cancellationToken);

    /// <summary>Overwrites and deletes all contacts of a drill subscriber, attributing the changes to another version.</summary>
    public Task<DamageReport> DamageAsync(string id, string release, CancellationToken cancellationToken) =>
        SendAsync<DamageReport>(HttpMethod.Post, $"admin/faults/release/{Segment(id)}?release={Uri.EscapeDataString(release)}", cancellationToken);

    /// <summary>Reports a drill's result to the node for its status page.</summary>
    public Task TellDrillAsync(DrillVerdictReport drill, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Post, "admin/drills", drill, cancellationToken);

    /// <summary>Clears a region's injected fault. Has no effect if there is none.</summary>
    public Task HealAsync(string region, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Delete, $"admin/faults/{Segment(region)}", body: null, cancellationToken);

    /// <summary>Skews the node's clock.</summary>
    public Task ShiftClockAsync(ClockRequest clock, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Put, "admin/clock", clock, cancellationToken);

    /// <summary>Resets the node's clock.</summary>
    public Task HealClockAsync(CancellationToken cancellationToken) => TellAsync(HttpMethod.Delete, "admin/clock", body: null, cancellationToken);

    /// <summary>Cuts the silo off from the other silos.</summary>
    internal Task PartitionAsync(int seconds, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Put, $"admin/partition?seconds={seconds}", body: null, cancellationToken);

    /// <summary>Ends the silo's partition, if it has one.</summary>
    internal Task HealPartitionAsync(CancellationToken cancellationToken) => TellAsync(HttpMethod.Delete, "admin/partition", body: null, cancellationToken);

    /// <summary>Announces the start of a drill. Refused while another drill is running.</summary>
    public Task BeginDrillAsync(DrillAnnouncement drill, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Put, "admin/drill", drill, cancellationToken);

    /// <summary>Announces the end of a drill.</summary>
    public Task EndDrillAsync(string name, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Delete, $"admin/drill/{Segment(name)}", body: null, cancellationToken);

    internal static string Subscriber(string id) => $"admin/subscribers/{Segment(id)}";

    internal static string Device(string id, string device) => $"{Subscriber(id)}/devices/{Segment(device)}";

    private static string Region(string name) => $"admin/regions/{Segment(name)}";

    private static string Operator(string name) => $"admin/operators/{Segment(name)}";

    private static string Parameter(string name, string? value) => value is null ? "" : $"&{name}={Uri.EscapeDataString(value)}";

    private static string Segment(string text) => AdministrationCalls.Segment(text);

    private Task<HttpStatusCode> TellAsync(HttpMethod method, string path, object? body, CancellationToken cancellationToken) =>
        Calls.TellAsync(method, path, body, cancellationToken);

    private Task<T> SendAsync<T>(HttpMethod method, string path, CancellationToken cancellationToken) =>
        Calls.SendAsync<T>(method, path, body: null, cancellationToken);

    private Task<T> SendAsync<T>(HttpMethod method, string path, object body, CancellationToken cancellationToken) =>
        Calls.SendAsync<T>(method, path, body, cancellationToken);
}
