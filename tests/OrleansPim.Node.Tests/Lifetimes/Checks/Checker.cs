using System.Text.Json;
using OrleansPim.Tests.Lifetimes.People;
using OrleansPim.Tests.Lifetimes.Service;

namespace OrleansPim.Tests.Lifetimes.Checks;

/// <summary>Applies the rules to what devices and the carrier see. It uses only HTTP, and no code of the product.</summary>
internal sealed class Checker(Deployment service, LossReports reports, Action<string> log)
{
    private readonly Dictionary<Fact, DateTimeOffset> _observedAt = [];

    /// <summary>Syncs a device, and checks what it has received and dropped.</summary>
    /// <returns>Whether all requests succeeded.</returns>
    public async Task<bool> SyncAsync(Device device)
    {
        if (service.Gateway is not { } gateway)
            return false;
        var before = device.Copy.ToDictionary();
        var isDone = await device.SyncAsync(gateway);
        if (!isDone || device.Copy.Count != before.Count)
            log($"{device} {(isDone ? "syncs" : "fails to sync")}, and has {device.Copy.Count} items.");
        foreach (var (path, body) in device.Copy.Where(item => !ReferenceEquals(item.Value, before.GetValueOrDefault(item.Key))))
            CheckReceived(device, path, body);

        // An uploader drops its copy by design, so only the service's copy is checked.
        if (device.Kind == DeviceKind.Uploader)
            return isDone;
        foreach (var (path, body) in before.Where(item => device.MarkOf(item.Key) != Value.MarkOf(item.Value)))
            await CheckDroppedAsync(device, path, Value.MarkOf(body));
        return isDone;
    }

    /// <summary>Reads all that the service serves of an account, and compares it with the facts.</summary>
    /// <returns>Whether the account exists and all of its items could be read.</returns>
    public async Task<bool> AuditAsync(Account account)
    {
        if (!await AuditTermsAsync(account))
            return false;
        var isComplete = true;
        foreach (var fact in account.Items)
        {
            if (await ReadAsync(account, fact.Key) is { } mark)
                Observe(fact, mark);
            else
                isComplete = false;
        }

        return isComplete;
    }

    /// <summary>Records that an operator has created an account again, because the service had nothing of it.</summary>
    public void NoteNewStart(Account account)
    {
        if (!account.Existence.Wanted.Exists)
            return;
        Observe(account.Existence, string.Empty);
        account.Existence.Acknowledge(Account.On, service.Clock.GetUtcNow());
    }

    /// <summary>Records the lost items that an operator's restore has brought back. The service must keep them from now on.</summary>
    public async Task NoteRestoredAsync(Account account)
    {
        foreach (var fact in account.Items.Where(fact => fact.HasLostChange && fact.Possible.Contains(Value.Absent)))
        {
            if (await ReadAsync(account, fact.Key) is { Length: > 0 } mark)
                fact.Acknowledge(fact.Entered.Single(value => value.Mark == mark), service.Clock.GetUtcNow());
        }
    }

    /// <summary>Reads an item's mark, which is empty if the item does not exist.</summary>
    /// <returns><see langword="null"/> if the service does not answer that.</returns>
    public async Task<string?> ReadAsync(Account account, string path)
    {
        if (service.Gateway is not { } gateway)
            return null;
        var answer = await account.Connect(gateway).GetAsync(path);
        if (answer.Code != 200)
            return answer.Code == 404 ? string.Empty : null;
        CheckBody(account, path, answer.Body);
        return Value.MarkOf(answer.Body);
    }

    /// <summary>Requires that a body was sent for this item.</summary>
    public static void CheckBody(Account owner, string path, byte[] body)
    {
        var mark = Value.MarkOf(body);
        var sent = owner.FactOf(path).Entered.FirstOrDefault(value => value.Mark == mark);
        var isSame = sent is not null && (sent.Body is null || sent.Body.AsSpan().SequenceEqual(body));
        if (!isSame)
            throw new Violation(Rule.RightBytes, $"{path} has a body that nobody sent for it: {mark}.");
    }

    /// <summary>Requires that a device has what the service has. Call it after an audit.</summary>
    /// <param name="device">The device.</param>
    /// <param name="lacksPhotos">Whether the operator was told that no survivor has some of the account's photos.</param>
    public static void CheckAgreement(Device device, bool lacksPhotos)
    {
        foreach (var fact in device.Account.Items.Where(fact => device.Follows(fact.Key)))
        {
            // A device with a token keeps its side of a change that the service has lost (docs/concepts/limits.md).
            if (device.Kind == DeviceKind.Token && fact.HasLostChange)
                continue;

            // It keeps an item rather than lose it, if the service cannot know that the deletion is newer than its copy.
            if (device.Kind == DeviceKind.Token && fact.Certain == Value.Absent && device.HasMissedDeletion(fact.Key))
                continue;

            // Such a photo stays unreadable until its owner replaces it, so no audit has settled its value.
            if (lacksPhotos && fact.Certain is null)
                continue;
            var mark = device.MarkOf(fact.Key);
            if (mark != fact.Certain?.Mark)
                throw new Violation(Rule.ItEnds, $"{device} has {new Value(mark)} for {fact.Key}, and the service has {fact.Certain}.");
        }
    }

    /// <summary>Requires that the service can send every photo of which a survivor had the content. Call it for an account that is served.</summary>
    public async Task CheckPhotosAsync(Account account)
    {
        foreach (var fact in account.Items.Where(fact => account.IsOf(ItemKind.Photo, fact.Key) && !fact.WasUnprotected))
        {
            if ((await account.Connect(service.Gateway!).GetAsync(fact.Key)).Code == 503)
                throw new Violation(Rule.LeastLoss, $"The service cannot read {fact}, although a survivor had it after every disaster.");
        }
    }

    private static void CheckReceived(Device device, string path, byte[] body)
    {
        if (!device.Access.Possible.Contains(Account.On))
            throw new Violation(Rule.RightBytes, $"{device} is signed out, and has received {path}.");
        if (!device.Account.IsUnfollowed(path))
            CheckBody(device.Account, path, body);
    }

    private async Task CheckDroppedAsync(Device device, string path, string mark)
    {
        var account = device.Account;
        if (account.IsUnfollowed(path))
            return;
        if (account.FactOf(path).Entered.Single(value => value.Mark == mark).MayBeDropped)
            return;
        if (account.Devices.Exists(other => other.MarkOf(path) == mark))
            return;
        if (await ReadAsync(account, path) != mark)
            throw new Violation(Rule.LastCopy, $"{device} has dropped the last copy of {mark} ({path}), which no person removed.");
    }

    // Returns whether the account is active.
    private async Task<bool> AuditTermsAsync(Account account)
    {
        if (await service.AdministerAsync("GET", $"v1/accounts/{account.Id}") is not { Code: 200 or 404 } answer)
            return false;
        var terms = JsonElement.Parse(answer.Text);
        var status = answer.Code == 404 ? null : terms.GetProperty("status").GetString();
        var exists = status is "active" or "suspended";
        Observe(account.Existence, exists ? Account.On.Mark : string.Empty);
        if (!exists)
            return false;
        Observe(account.Suspension, status == "suspended" ? Account.On.Mark : string.Empty);
        var plan = terms.GetProperty("plan");
        var planName = plan.ValueKind == JsonValueKind.Null ? null : plan.GetProperty("name").GetString();
        Observe(account.Plan, planName ?? string.Empty);
        var number = terms.GetProperty("number").GetString()!;
        var hasNumber = number.All(char.IsAsciiDigit) && !terms.GetProperty("isRecycled").GetBoolean();
        Observe(account.Number, hasNumber ? number : string.Empty);
        return status == "active";
    }

    private void Observe(Fact fact, string mark)
    {
        if (fact.Observe(mark) is { } acknowledgedAt)
            reports.NoteLoss(fact, acknowledgedAt, _observedAt.GetValueOrDefault(fact));
        _observedAt[fact] = service.Clock.GetUtcNow();
    }
}
