namespace OrleansPim.Client.Administration;

/// <summary>Typed calls on the administration of a node, over HTTP.</summary>
/// <remarks>Thread-safe. Never retries. Every method throws <see cref="AdministrationException"/>.</remarks>
public sealed partial class AdministrationClient
{
    private readonly AdministrationCalls _calls;

    /// <summary>Makes a client.</summary>
    /// <param name="http">
    /// Has the node's administration as <see cref="HttpClient.BaseAddress"/>, and the time limit of each call as <see cref="HttpClient.Timeout"/>.
    /// </param>
    /// <param name="token">The bearer token.</param>
    public AdministrationClient(HttpClient http, string token)
        : this(new AdministrationCalls(http, token))
    {
    }

    private AdministrationClient(AdministrationCalls calls) => _calls = calls;

    /// <summary>Who may do what, and what was done.</summary>
    public TrustClient Trust => new(_calls);

    /// <summary>The same client for one order to a list that takes several calls: a second person approves it once, for the whole list.</summary>
    /// <param name="parts">The digests of the lists that the calls have; at most <see cref="ListDigest.MaximumParts"/>.</param>
    public AdministrationClient ForList(IReadOnlyList<ListDigest> parts) => new(_calls.ForList(parts));

    /// <summary>Provisions a subscriber.</summary>
    /// <param name="id">Its id.</param>
    /// <param name="device">The first device's label; <see langword="null"/> for the node's default.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<SubscriberAdded> AddSubscriberAsync(string id, string? device, CancellationToken cancellationToken) =>
        SendAsync<SubscriberAdded>(
            HttpMethod.Post,
            device is null ? Subscriber(id) : $"{Subscriber(id)}?device={Uri.EscapeDataString(device)}",
            cancellationToken);

    /// <summary>One subscriber in figures.</summary>
    public Task<SubscriberFigures> GetSubscriberAsync(string id, CancellationToken cancellationToken) =>
        SendAsync<SubscriberFigures>(HttpMethod.Get, Subscriber(id), cancellationToken);

    /// <summary>One page of the subscribers.</summary>
    /// <param name="after">Only ids above this one; <see langword="null"/> from the beginning.</param>
    /// <param name="limit">1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<SubscriberList> ListSubscribersAsync(string? after, int limit, CancellationToken cancellationToken) =>
        SendAsync<SubscriberList>(
            HttpMethod.Get,
            after is null ? $"admin/subscribers?limit={limit}" : $"admin/subscribers?limit={limit}&after={Uri.EscapeDataString(after)}",
            cancellationToken);

    /// <summary>Finds 1 to <see cref="SearchResult.MaximumLimit"/> subscribers by id, parts of a name, phone number or e-mail address.</summary>
    public Task<SearchResult> FindSubscribersAsync(string text, int limit, CancellationToken cancellationToken) =>
        SendAsync<SearchResult>(HttpMethod.Get, $"admin/search?limit={limit}&text={Uri.EscapeDataString(text)}", cancellationToken);

    /// <summary>The affected among one page of the subscribers.</summary>
    /// <param name="after">Only ids above this one; <see langword="null"/> from the beginning.</param>
    /// <param name="limit">1 to <see cref="ImpactPage.MaximumLimit"/>.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<ImpactPage> GetImpactAsync(string? after, int limit, CancellationToken cancellationToken) => SendAsync<ImpactPage>(
        HttpMethod.Get,
        after is null ? $"admin/impact?limit={limit}" : $"admin/impact?limit={limit}&after={Uri.EscapeDataString(after)}",
        cancellationToken);

    /// <summary>Which releases of the service wrote to the subscribers of one page.</summary>
    /// <param name="since">Only from this time on; <see langword="null"/> for their whole histories.</param>
    /// <param name="after">Only ids above this one; <see langword="null"/> from the beginning.</param>
    /// <param name="limit">1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<ReleasePage> GetReleasesAsync(string? since, string? after, int limit, CancellationToken cancellationToken) => SendAsync<ReleasePage>(
        HttpMethod.Get,
        $"admin/releases?limit={limit}&since={Uri.EscapeDataString(since ?? string.Empty)}&after={Uri.EscapeDataString(after ?? string.Empty)}",
        cancellationToken);

    /// <summary>Brings back what was overwritten or deleted through a release.</summary>
    /// <param name="id">To whom.</param>
    /// <param name="release">Which release.</param>
    /// <param name="since">Only what it wrote from this time on; <see langword="null"/> from the beginning.</param>
    /// <param name="until">Only what it wrote before this time; <see langword="null"/> to the end.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<RevertReport> RevertAsync(string id, string release, string? since, string? until, CancellationToken cancellationToken) =>
        SendAsync<RevertReport>(
            HttpMethod.Post,
            $"{Subscriber(id)}/revert?release={Uri.EscapeDataString(release)}&since={Uri.EscapeDataString(since ?? string.Empty)}&until={Uri.EscapeDataString(until ?? string.Empty)}",
            cancellationToken);

    /// <summary>Brings back what was overwritten or deleted for many subscribers through a release.</summary>
    /// <param name="ids">1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="release">Which release.</param>
    /// <param name="since">Only what it wrote from this time on; <see langword="null"/> from the beginning.</param>
    /// <param name="until">Only what it wrote before this time; <see langword="null"/> to the end.</param>
    /// <param name="cancellationToken">Stops the wait, and not what has begun.</param>
    /// <returns>What became of each, in order. Repeatable: what came back already is left alone.</returns>
    public Task<IReadOnlyList<SubscriberOutcome<RevertReport>>> RevertAsync(
        IReadOnlyList<string> ids, string release, string? since, string? until, CancellationToken cancellationToken) => SendAsync<IReadOnlyList<SubscriberOutcome<RevertReport>>>(
        HttpMethod.Post,
        $"admin/revert?release={Uri.EscapeDataString(release)}&since={Uri.EscapeDataString(since ?? string.Empty)}&until={Uri.EscapeDataString(until ?? string.Empty)}",
        ids,
        cancellationToken);

    /// <summary>Makes an app password for a further device.</summary>
    public Task<SubscriberAdded> AddDeviceAsync(string id, string device, CancellationToken cancellationToken) =>
        SendAsync<SubscriberAdded>(HttpMethod.Post, Device(id, device), cancellationToken);

    /// <summary>Revokes a device's app password.</summary>
    public Task RevokeDeviceAsync(string id, string device, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Delete, Device(id, device), body: null, cancellationToken);

    /// <summary>Lets a revoked device in again, with the password that it has.</summary>
    public Task ReturnDeviceAsync(string id, string device, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Post, $"{Device(id, device)}/return", body: null, cancellationToken);

    /// <summary>Deletes an account; it can be brought back for some time.</summary>
    public Task<AccountDeleted> DeleteAccountAsync(string id, CancellationToken cancellationToken) =>
        SendAsync<AccountDeleted>(HttpMethod.Delete, Subscriber(id), cancellationToken);

    /// <summary>Brings a deleted account back, with its devices.</summary>
    public Task ReturnAccountAsync(string id, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Post, $"{Subscriber(id)}/return", body: null, cancellationToken);

    /// <summary>Brings back everything as it was, as new changes.</summary>
    /// <param name="id">Whose data.</param>
    /// <param name="to">A sequence, or a time as ISO 8601 writes it.</param>
    /// <param name="onlyRestores">Whether only what restores have done since is undone, and what devices changed since stays.</param>
    /// <param name="cancellationToken">Stops the wait, not the restore.</param>
    public Task<RestoreReport> RestoreAsync(string id, string to, bool onlyRestores, CancellationToken cancellationToken) => SendAsync<RestoreReport>(
        HttpMethod.Post, $"{Subscriber(id)}/restore?to={Uri.EscapeDataString(to)}{(onlyRestores ? "&onlyRestores=true" : "")}", cancellationToken);

    /// <summary>Brings back some of it, or everything, as new changes.</summary>
    /// <param name="id">Whose data.</param>
    /// <param name="order">What is to be as it was.</param>
    /// <param name="cancellationToken">Stops the wait, not the restore.</param>
    public Task<RestoreReport> RestoreAsync(string id, RestoreOrder order, CancellationToken cancellationToken) =>
        SendAsync<RestoreReport>(HttpMethod.Post, $"{Subscriber(id)}/restore?{order.ToQuery()}", cancellationToken);

    /// <summary>Only tells what <see cref="RestoreAsync(string, RestoreOrder, CancellationToken)"/> would do.</summary>
    /// <param name="id">Whose data.</param>
    /// <param name="order">What is to be as it was.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<RestoreReport> PreviewRestoreAsync(string id, RestoreOrder order, CancellationToken cancellationToken) =>
        SendAsync<RestoreReport>(HttpMethod.Get, $"{Subscriber(id)}/restore?{order.ToQuery()}", cancellationToken);

    /// <summary>The same for many subscribers.</summary>
    /// <param name="ids">1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="order">What is to be as it was.</param>
    /// <param name="isDryRun">Whether it is only told what would be done.</param>
    /// <param name="cancellationToken">Stops the wait, and not what has begun.</param>
    /// <returns>What became of each, in order. Repeatable: who was restored to the same already is left alone.</returns>
    public Task<IReadOnlyList<SubscriberOutcome<RestoreReport>>> RestoreAsync(
        IReadOnlyList<string> ids, RestoreOrder order, bool isDryRun, CancellationToken cancellationToken) => SendAsync<IReadOnlyList<SubscriberOutcome<RestoreReport>>>(
        HttpMethod.Post, $"admin/restore?{order.ToQuery()}&dryRun={(isDryRun ? "true" : "false")}", ids, cancellationToken);

    /// <summary>Brings back what the newest mass deletion took from all collections, as new changes.</summary>
    /// <param name="id">Whose.</param>
    /// <param name="since">A time, to undo all mass deletions since then; <see langword="null"/> for what the newest one's device wiped within <see cref="MassDeletion.Window"/>.</param>
    /// <param name="cancellationToken">Stops the wait, and not what has begun.</param>
    public Task<RestoreReport> UndeleteAsync(string id, string? since, CancellationToken cancellationToken) => SendAsync<RestoreReport>(
        HttpMethod.Post, $"{Subscriber(id)}/undelete{(since is null ? "" : $"?since={Uri.EscapeDataString(since)}")}", cancellationToken);

    /// <summary>Ends the hold of a subscriber whose newest changes are lost for good.</summary>
    public Task<AcceptedLoss> AcceptLossAsync(string id, CancellationToken cancellationToken) =>
        SendAsync<AcceptedLoss>(HttpMethod.Post, $"{Subscriber(id)}/accept-loss", cancellationToken);

    /// <summary>The same where the regions hold several histories: from the one that a person has chosen.</summary>
    /// <param name="id">Whose.</param>
    /// <param name="history">Its name, as the refusal without one tells it.</param>
    /// <param name="cancellationToken">Stops the wait, and not what has begun.</param>
    public Task<AcceptedLoss> AcceptLossAsync(string id, string history, CancellationToken cancellationToken) =>
        SendAsync<AcceptedLoss>(HttpMethod.Post, $"{Subscriber(id)}/accept-loss?history={Uri.EscapeDataString(history)}", cancellationToken);

    /// <summary>Ends the holds of many subscribers whose newest changes are lost for good.</summary>
    /// <param name="ids">1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="isDryRun">Whether it is only told what would be done.</param>
    /// <param name="cancellationToken">Stops the wait, and not what has begun.</param>
    /// <returns>What became of each, in order. Repeatable: who is not held is left alone.</returns>
    public Task<IReadOnlyList<SubscriberOutcome<AcceptedLoss>>> AcceptLossAsync(
        IReadOnlyList<string> ids, bool isDryRun, CancellationToken cancellationToken) => SendAsync<IReadOnlyList<SubscriberOutcome<AcceptedLoss>>>(
        HttpMethod.Post, $"admin/accept-loss?dryRun={(isDryRun ? "true" : "false")}", ids, cancellationToken);

    /// <summary>Brings back everything that many subscribers had, as new changes.</summary>
    /// <param name="ids">1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="to">A sequence, or a time as ISO 8601 writes it.</param>
    /// <param name="onlyRestores">Whether only what restores have done since is undone, and what devices changed since stays.</param>
    /// <param name="isDryRun">Whether it is only told what would be done.</param>
    /// <param name="cancellationToken">Stops the wait, and not what has begun.</param>
    /// <returns>What became of each, in order. Repeatable: who was restored to the same already is left alone.</returns>
    public Task<IReadOnlyList<SubscriberOutcome<RestoreReport>>> RestoreAsync(
        IReadOnlyList<string> ids, string to, bool onlyRestores, bool isDryRun, CancellationToken cancellationToken) => SendAsync<IReadOnlyList<SubscriberOutcome<RestoreReport>>>(
        HttpMethod.Post,
        $"admin/restore?to={Uri.EscapeDataString(to)}&onlyRestores={(onlyRestores ? "true" : "false")}&dryRun={(isDryRun ? "true" : "false")}",
        ids,
        cancellationToken);

    /// <summary>Whether the deployment recovers from a loss, and what to do next.</summary>
    public Task<RecoveryReport> GetRecoveryAsync(CancellationToken cancellationToken) =>
        SendAsync<RecoveryReport>(HttpMethod.Get, "admin/recovery", cancellationToken);

    /// <summary>Begins a recovery, or goes on with one that broke off.</summary>
    public Task<RecoveryReport> BeginRecoveryAsync(CancellationToken cancellationToken) =>
        SendAsync<RecoveryReport>(HttpMethod.Post, "admin/recovery", cancellationToken);

    /// <summary>Ends a recovery in which everybody was looked at.</summary>
    public Task<RecoveryReport> EndRecoveryAsync(Guid id, CancellationToken cancellationToken) =>
        SendAsync<RecoveryReport>(HttpMethod.Delete, $"admin/recovery/{id}", cancellationToken);

    /// <summary>Looks at subscribers while the deployment recovers, or releases them.</summary>
    public Task<RecoveryPage> RecoverAsync(RecoveryRequest request, CancellationToken cancellationToken) =>
        SendAsync<RecoveryPage>(HttpMethod.Post, "admin/recovery/subscribers", request, cancellationToken);

    /// <summary>The regions.</summary>
    public Task<RegionsReport> GetRegionsAsync(CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Get, "admin/regions", cancellationToken);

    /// <summary>The silos and gateways of the cluster, silos first.</summary>
    public Task<IReadOnlyList<ProcessFigures>> GetProcessesAsync(CancellationToken cancellationToken) =>
        SendAsync<IReadOnlyList<ProcessFigures>>(HttpMethod.Get, "admin/processes", cancellationToken);

    /// <summary>Takes a region's vote away until it is rebuilt.</summary>
    public Task<RegionsReport> QuarantineAsync(string region, CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Post, $"{Region(region)}/quarantine", cancellationToken);

    /// <summary>Begins the rebuild of a quarantined region, or goes on with it.</summary>
    /// <param name="region">Which region.</param>
    /// <param name="admits">Whether it gets its vote once everything in it is verified.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<RegionsReport> RebuildAsync(string region, bool admits, CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Post, $"{Region(region)}/rebuild?admit={(admits ? "true" : "false")}", cancellationToken);

    /// <summary>Gives a rebuilt region its vote.</summary>
    public Task<RegionsReport> AdmitAsync(string region, CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Post, $"{Region(region)}/admit", cancellationToken);

    /// <summary>Begins to put another region in the place of one, or goes on with it.</summary>
    /// <param name="region">The region that leaves.</param>
    /// <param name="by">The region that stands by.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<RegionsReport> ReplaceAsync(string region, string by, CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Post, $"{Region(region)}/replacement?by={Uri.EscapeDataString(by)}", cancellationToken);

    /// <summary>Gives up a replacement that is not done; the region that was to leave is rebuilt.</summary>
    /// <param name="region">The region that was to leave.</param>
    /// <param name="by">The region that was to take its place.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<RegionsReport> GiveUpReplacementAsync(string region, string by, CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Delete, $"{Region(region)}/replacement?by={Uri.EscapeDataString(by)}", cancellationToken);

    /// <summary>Seals all records in the regions, or goes on with it; <see cref="RegionsReport.Seals"/> tells how far it is.</summary>
    public Task<RegionsReport> SealAsync(CancellationToken cancellationToken) =>
        SendAsync<RegionsReport>(HttpMethod.Post, "admin/seals", cancellationToken);

    /// <summary>How the vault is.</summary>
    public Task<VaultReport> GetVaultAsync(CancellationToken cancellationToken) => SendAsync<VaultReport>(HttpMethod.Get, "admin/vault", cancellationToken);

    /// <summary>Brings the vault up to date; returns when that is done.</summary>
    public Task<VaultReport> RunVaultAsync(CancellationToken cancellationToken) => SendAsync<VaultReport>(HttpMethod.Post, "admin/vault/runs", cancellationToken);

    /// <summary>Brings the vault up to date, and may begin a new one where the former one is gone; returns when that is done.</summary>
    public Task<VaultReport> RunVaultAsync(bool mayBegin, CancellationToken cancellationToken) =>
        SendAsync<VaultReport>(HttpMethod.Post, $"admin/vault/runs{(mayBegin ? "?begin=true" : "")}", cancellationToken);

    /// <summary>Makes a recovery key, which counts for nothing before <see cref="SetRecoveryKeyAsync"/>.</summary>
    public Task<RecoveryKeyReport> NewRecoveryKeyAsync(CancellationToken cancellationToken) =>
        SendAsync<RecoveryKeyReport>(HttpMethod.Get, "admin/vault/recovery-key", cancellationToken);

    /// <summary>The same, also where settings say which key it is, as in a cluster: see <see cref="RecoveryKeyReport.ForSettings"/>.</summary>
    public Task<RecoveryKeyReport> ProposeRecoveryKeyAsync(CancellationToken cancellationToken) =>
        SendAsync<RecoveryKeyReport>(HttpMethod.Get, "admin/vault/recovery-key?orForSettings=true", cancellationToken);

    /// <summary>Locks the keys and secrets in the vault with a recovery key from now on; returns when that is done.</summary>
    public Task<VaultReport> SetRecoveryKeyAsync(RecoveryKeyReport key, CancellationToken cancellationToken) =>
        SendAsync<VaultReport>(HttpMethod.Put, "admin/vault/recovery-key", key, cancellationToken);

    /// <summary>Brings back what the vault has of a subscriber, as new entries.</summary>
    /// <param name="id">Whose.</param>
    /// <param name="to">A sequence, or a time such as <c>2026-03-01T12:00:00Z</c>; <see langword="null"/> for the newest that the vault has.</param>
    /// <param name="onlyMissing">Whether only what is missing now comes back; otherwise what came or changed since is undone too.</param>
    /// <param name="isDryRun">Whether it is only told what would be done.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<RestoreReport> RestoreFromVaultAsync(string id, string? to, bool onlyMissing, bool isDryRun, CancellationToken cancellationToken) =>
        SendAsync<RestoreReport>(
            HttpMethod.Post,
            $"admin/vault/restores/{Uri.EscapeDataString(id)}?onlyMissing={(onlyMissing ? "true" : "false")}&dryRun={(isDryRun ? "true" : "false")}{(to is null ? "" : $"&to={Uri.EscapeDataString(to)}")}",
            cancellationToken);

    /// <summary>Brings back what the vault has of many subscribers, as new entries.</summary>
    /// <param name="ids">1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="to">A sequence, or a time such as <c>2026-03-01T12:00:00Z</c>; <see langword="null"/> for the newest that the vault has.</param>
    /// <param name="onlyMissing">Whether only what is missing now comes back.</param>
    /// <param name="isDryRun">Whether it is only told what would be done.</param>
    /// <param name="cancellationToken">Stops the wait, and not what has begun.</param>
    /// <returns>What became of each, in order. Repeatable: who has everything is left alone.</returns>
    public Task<IReadOnlyList<SubscriberOutcome<RestoreReport>>> RestoreFromVaultAsync(
        IReadOnlyList<string> ids, string? to, bool onlyMissing, bool isDryRun, CancellationToken cancellationToken) => SendAsync<IReadOnlyList<SubscriberOutcome<RestoreReport>>>(
        HttpMethod.Post,
        $"admin/vault/restores?onlyMissing={(onlyMissing ? "true" : "false")}&dryRun={(isDryRun ? "true" : "false")}{(to is null ? "" : $"&to={Uri.EscapeDataString(to)}")}",
        ids,
        cancellationToken);

    /// <summary>Where the regions and the vault part, for one subscriber of <see cref="VaultReport.Forked"/>.</summary>
    public Task<VaultForkReport> GetVaultForkAsync(string id, CancellationToken cancellationToken) =>
        SendAsync<VaultForkReport>(HttpMethod.Get, $"admin/vault/forks/{Uri.EscapeDataString(id)}", cancellationToken);

    /// <summary>Makes what the regions have of some subscribers the history from now on; what the vault had stays there.</summary>
    /// <param name="ids">1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="reason">Why; the vault keeps it.</param>
    /// <param name="isDryRun">Whether it is only told how the histories differ.</param>
    /// <param name="cancellationToken">Stops the wait, and not what has begun.</param>
    /// <returns>What became of each, in order. Repeatable: whose history continues what the vault has is left alone.</returns>
    public Task<IReadOnlyList<SubscriberOutcome<VaultForkReport>>> AcceptVaultForksAsync(
        IReadOnlyList<string> ids, string reason, bool isDryRun, CancellationToken cancellationToken) => SendAsync<IReadOnlyList<SubscriberOutcome<VaultForkReport>>>(
        HttpMethod.Post, $"admin/vault/forks?reason={Uri.EscapeDataString(reason)}&dryRun={(isDryRun ? "true" : "false")}", ids, cancellationToken);

    /// <summary>Begins a comparison and verification of everything.</summary>
    public Task<ScrubReport> BeginScrubAsync(CancellationToken cancellationToken) =>
        SendAsync<ScrubReport>(HttpMethod.Post, "admin/scrub", cancellationToken);

    /// <summary>How far it is.</summary>
    public Task<ScrubReport> GetScrubAsync(CancellationToken cancellationToken) =>
        SendAsync<ScrubReport>(HttpMethod.Get, "admin/scrub", cancellationToken);

    /// <summary>Reads one subscriber whole, in every region.</summary>
    public Task<VerificationReport> VerifyAsync(string id, CancellationToken cancellationToken) =>
        SendAsync<VerificationReport>(HttpMethod.Get, $"{Subscriber(id)}/verification", cancellationToken);

    /// <summary>Finds the blobs of one subscriber that nothing inside the retention window names; deletes nothing.</summary>
    public Task<GarbageReport> FindGarbageAsync(string id, CancellationToken cancellationToken) =>
        SendAsync<GarbageReport>(HttpMethod.Get, $"{Subscriber(id)}/garbage", cancellationToken);

    /// <summary>Condemns the garbage of one subscriber, and deletes what has been condemned for some time.</summary>
    /// <param name="id">The subscriber's id.</param>
    /// <param name="grace">For how long: up to 30 days.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<CollectionReport> CollectGarbageAsync(string id, TimeSpan grace, CancellationToken cancellationToken) =>
        SendAsync<CollectionReport>(
            HttpMethod.Post,
            string.Create(System.Globalization.CultureInfo.InvariantCulture, $"{Subscriber(id)}/garbage?grace={grace.TotalSeconds}"),
            cancellationToken);

    private static string Region(string name) => $"admin/regions/{Segment(name)}";

    /// <summary>Compares what all regions hold; reads everything, and may take as long as that.</summary>
    public Task<ReplicasReport> GetReplicasAsync(CancellationToken cancellationToken) =>
        SendAsync<ReplicasReport>(HttpMethod.Get, "admin/replicas", cancellationToken);

    /// <summary>The injected faults.</summary>
    public Task<FaultsReport> GetFaultsAsync(CancellationToken cancellationToken) =>
        SendAsync<FaultsReport>(HttpMethod.Get, "admin/faults", cancellationToken);

    /// <summary>Injects a fault into a region; returns when it is there.</summary>
    public Task<FaultReport> InjectFaultAsync(string region, FaultRequest fault, CancellationToken cancellationToken) =>
        SendAsync<FaultReport>(HttpMethod.Post, $"admin/faults/{Segment(region)}", fault, cancellationToken);

    /// <summary>Overwrites and deletes all contacts of a drill's subscriber in the name of another release.</summary>
    public Task<DamageReport> DamageAsync(string id, string release, CancellationToken cancellationToken) =>
        SendAsync<DamageReport>(HttpMethod.Post, $"admin/faults/release/{Segment(id)}?release={Uri.EscapeDataString(release)}", cancellationToken);

    /// <summary>Tells the node how a drill ended, for its status page.</summary>
    public Task TellDrillAsync(DrillVerdictReport drill, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Post, "admin/drills", drill, cancellationToken);

    /// <summary>Heals a region; one without a fault stays as it is.</summary>
    public Task HealAsync(string region, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Delete, $"admin/faults/{Segment(region)}", body: null, cancellationToken);

    /// <summary>Sets the node's clock wrong.</summary>
    public Task ShiftClockAsync(ClockRequest clock, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Put, "admin/clock", clock, cancellationToken);

    /// <summary>Sets it right.</summary>
    public Task HealClockAsync(CancellationToken cancellationToken) => TellAsync(HttpMethod.Delete, "admin/clock", body: null, cancellationToken);

    /// <summary>Says that a drill begins; refused while another is under way.</summary>
    public Task BeginDrillAsync(DrillAnnouncement drill, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Put, "admin/drill", drill, cancellationToken);

    /// <summary>Says that it has ended.</summary>
    public Task EndDrillAsync(string name, CancellationToken cancellationToken) =>
        TellAsync(HttpMethod.Delete, $"admin/drill/{Segment(name)}", body: null, cancellationToken);

    private static string Subscriber(string id) => $"admin/subscribers/{Segment(id)}";

    private static string Device(string id, string device) => $"{Subscriber(id)}/devices/{Segment(device)}";

    private static string Segment(string text) => AdministrationCalls.Segment(text);

    private Task TellAsync(HttpMethod method, string path, object? body, CancellationToken cancellationToken) =>
        _calls.TellAsync(method, path, body, cancellationToken);

    private Task<T> SendAsync<T>(HttpMethod method, string path, CancellationToken cancellationToken) =>
        _calls.SendAsync<T>(method, path, body: null, cancellationToken);

    private Task<T> SendAsync<T>(HttpMethod method, string path, object body, CancellationToken cancellationToken) =>
        _calls.SendAsync<T>(method, path, body, cancellationToken);
}
