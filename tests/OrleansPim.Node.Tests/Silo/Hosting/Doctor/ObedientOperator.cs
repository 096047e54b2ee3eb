using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Hosting.Doctor;
using OrleansPim.Silo.Runtime;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.Hosting.Doctor;

/// <summary>Does literally what the advice says until the service is back, and then compares the server's items with the device's copy.</summary>
internal sealed partial class ObedientOperator(AdviceCase @case, History history, Site site)
{
    private const int MaximumRounds = 10;

    private readonly List<VerdictKind> _kinds = [];
    private readonly StringBuilder _transcript = new();
    private StepLoss _announced;
    private DateTimeOffset _backedUpAt = DateTimeOffset.MaxValue;

    private Phone Phone => history.Phone.At(site.Node!.GatewayAddress);

    // What no announced loss covers.
    private IEnumerable<DeviceItem> Promised => history.Items.Where(item => _announced switch
    {
        StepLoss.Nothing => true,
        StepLoss.NewerThanRegions => item.IsOld || (@case.Disaster.Count(Fate.Intact) > 0 && !_kinds.Contains(VerdictKind.Quarantine)),
        StepLoss.NewerThanBackup => item.IsOld || item.SentAt < _backedUpAt || @case.Disaster.Vault == Fate.Intact,
        _ => false,
    });

    public static async Task RunAsync(AdviceCase @case, Histories histories)
    {
        var history = await histories.OfAsync(@case.Disaster.Event);
        await using var site = new Site();
        history.Apply(@case.Disaster, site);
        if (@case.Break is { } harm)
            await harm(site);
        var obedient = new ObedientOperator(@case, history, site);
        try
        {
            await obedient.RecoverAsync();
            await (obedient._kinds[^1] == VerdictKind.AddSubscribers ? obedient.ImportAsync() : obedient.CompareAsync());
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"{obedient._transcript}{failure.Message}", failure);
        }
    }

    [GeneratedRegex(@"since (\S+ \S+Z)")]
    private static partial Regex Since();

    [GeneratedRegex("If you have put back such copies, run `([^`]+)` before you start anything")]
    private static partial Regex CommandAfterCopies();

    private async Task RecoverAsync()
    {
        var advice = @case.Refusal is null ? await RunAsync("pim doctor") : (await Assert.ThrowsAsync<StartRefusedException>(site.StartAsync)).Message;
        Assert.Contains(@case.Refusal ?? "Region", advice.Split(Environment.NewLine)[0], StringComparison.Ordinal);
        for (var round = 1; _kinds is not [.., VerdictKind.Healthy or VerdictKind.AddSubscribers]; round++)
        {
            Assert.True(round <= MaximumRounds, "The advice does not end.");
            _transcript.AppendLine(advice);
            Note(await DiagnoseAsync());
            advice = await FollowAsync(advice) ?? await AwaitOtherAdviceAsync();
        }

        Assert.Equal(@case.Expects, _kinds.Distinct().Where(@case.Expects.Contains));
    }

    private async Task<JsonElement> DiagnoseAsync()
    {
        var verdict = JsonElement.Parse((await site.RunAsync("pim doctor --json")).Output);
        if (KindOf(verdict) != VerdictKind.NeedsRecoveryKey)
            return verdict;
        if (@case.Expects.Contains(VerdictKind.NeedsRecoveryKey))
            Note(verdict);
        return JsonElement.Parse((await site.RunAsync("pim doctor --json --recovery-key -")).Output);
    }

    private static VerdictKind KindOf(JsonElement verdict) => Enum.Parse<VerdictKind>(verdict.GetProperty("kind").GetString()!, ignoreCase: true);

    private void Note(JsonElement verdict)
    {
        _kinds.Add(KindOf(verdict));
        Assert.Equal(@case.Expects[0], _kinds[0]);
        var loss = Enum.Parse<StepLoss>(verdict.GetProperty("loses").GetString()!, ignoreCase: true);
        if (_kinds[^1] == VerdictKind.Rebuild && _kinds.Contains(VerdictKind.Quarantine) && $"{verdict}".Contains("region rebuild", StringComparison.Ordinal))
            Assert.Equal(StepLoss.NewerThanRegions, loss);
        _announced = loss > _announced ? loss : _announced;
        if (loss == StepLoss.NewerThanBackup && Since().Match(verdict.GetProperty("loss").GetString()!) is { Success: true } since)
            _backedUpAt = DateTimeOffset.Parse(since.Groups[1].Value, CultureInfo.InvariantCulture);
    }

    // Returns the next advice: a refusal, or the output of pim doctor.
    private async Task<string?> FollowAsync(string advice)
    {
        if (_kinds[^1] is VerdictKind.RegionUnreachable or VerdictKind.VaultUnusable or VerdictKind.ReplaceRegions)
        {
            await site.StopAsync();
            @case.Mend(site);
        }

        if (_kinds is [VerdictKind.ForceRecovery] && @case.Disaster.HasUnrecognizedCopies)
            await RunAsync(Assert.Single(CommandAfterCopies().Matches(advice)).Groups[1].Value);

        foreach (var line in advice.Split(Environment.NewLine))
        {
            if (line == Triage.StopText)
                await site.StopAsync();
            else if (line is Triage.StartText or StartKeys.RestartText && await TryStartAsync() is { } refusal)
                return refusal;
            else if (line.StartsWith("  ", StringComparison.Ordinal) && line.Contains(" pim doctor ", StringComparison.Ordinal))
                return await RunAsync(line);
            else if (line.StartsWith("  ", StringComparison.Ordinal))
                await RunAsync(line);
        }

        return null;
    }

    // A client that compares listings deletes what a listing lacks.
    private async Task<string?> TryStartAsync()
    {
        try
        {
            await site.StartAsync();
        }
        catch (StartRefusedException refusal)
        {
            return refusal.Message;
        }

        var needed = _kinds is [VerdictKind.ForceRecovery or VerdictKind.LiftHolds] ? history.Items : Promised;
        if (await Phone.PropfindAsync(Phone.Contacts, 1, "<getetag/>") is { Code: 207 } listing)
            Assert.Empty(needed.Where(item => item.IsContact).Select(item => item.Path).Except(listing.Hrefs));
        return null;
    }

    // The reports exit with 1 while there is something to do.
    private async Task<string> RunAsync(string line)
    {
        var result = await site.RunAsync(line);
        if (SaysToWait(result))
            await Eventually.HoldsAsync("the wait has ended", async () => !SaysToWait(result = await site.RunAsync(line)), () => result.Error);
        var isReport = line.Trim() is "pim status" or "pim recover" || line.Contains("pim doctor", StringComparison.Ordinal);
        _transcript.AppendLine(CultureInfo.InvariantCulture, $"$ {line.Trim()} -> {result.ExitCode} {result.Error}");

        // Only the recovery key shows that a locked vault lacks a key. The refusal then has the next command.
        if (result.ExitCode != 0 && result.Error.Split(Environment.NewLine).SingleOrDefault(IsRestoreWithLostKey) is { } next && !IsRestoreWithLostKey(line))
            return await RunAsync(next);
        var lacksVault = result.ExitCode == 8 && @case.Disaster.Vault == Fate.Lost && result.Output.Contains("There is no vault", StringComparison.Ordinal);
        Assert.True(result.ExitCode == 0 || lacksVault || (isReport && result.ExitCode == 1), result.Output);
        return result.Output;
    }

    private async Task<string> AwaitOtherAdviceAsync()
    {
        if (_kinds[^1] == VerdictKind.Rebuild)
            await Eventually.HoldsAsync("the rebuild has ended", async () => KindOf(await DiagnoseAsync()) != VerdictKind.Rebuild);
        return await RunAsync("pim doctor");
    }

    private async Task CompareAsync()
    {
        foreach (var item in history.Items)
        {
            var answer = await Phone.GetAsync(item.Path);
            if (answer.Code == 404 && !Promised.Contains(item))
                continue;
            Assert.Equal((item.Path, 200, item.ETag), (item.Path, answer.Code, answer.ETag));
            Assert.Equal(item.Body, answer.Body);
        }

        // Only with the sync token key is a token valid. Without it, a refusal makes the device compare listings, which is safe if nothing is lost.
        var sync = await Phone.SyncAsync(Phone.Contacts, history.Token);
        var isKeyLost = @case.Disaster is { Folder: Fate.Lost, Vault: Fate.Lost };
        if (isKeyLost && sync.Code == 503)
        {
            // The device would get all items again, which waits for the end of a pause.
            await RunAsync("pim subscriber resume-listings ann");
            sync = await Phone.SyncAsync(Phone.Contacts, history.Token);
        }

        if (isKeyLost && sync.Code == 403)
        {
            Assert.Equal(history.Items, Promised);
            return;
        }

        // A data folder that is as old as the regions vouches for them, so only the device shows the loss.
        if (sync.Code == 503 && @case.Disaster.Folder == Fate.Old && _transcript.ToString().Contains("on hold later", StringComparison.Ordinal))
        {
            Assert.Contains("ann", (await site.RunAsync("pim impact")).Output, StringComparison.Ordinal);
            await RunAsync("pim subscriber accept-loss ann");
            sync = await Phone.SyncAsync(Phone.Contacts, history.Token);
        }

        AssertNoRemovals(sync);
        if (_announced == StepLoss.Nothing && @case.Disaster is not { Folder: Fate.Lost, Vault: Fate.Lost })
            Assert.Empty(sync.Hrefs);
    }

    private async Task ImportAsync()
    {
        Assert.Equal(StepLoss.Everything, _announced);
        var phone = Phone.With((await site.AskAsync("pim subscriber add ann")).GetProperty("password").GetString());
        var contacts = history.Items.Where(item => item.IsContact).ToList();
        foreach (var contact in contacts)
        {
            Assert.Equal(503, (await phone.PropfindAsync(phone.Contacts, 1, "<getetag/>")).Code);
            Assert.Equal(503, (await phone.SyncAsync(phone.Contacts, history.Token)).Code);
            using var file = new ByteArrayContent(contact.Body) { Headers = { ContentType = new("text/vcard") } };
            (await phone.SendAsync("POST", "/api/v1/subscribers/ann/import", file)).EnsureSuccess();
        }

        await RunAsync("pim subscriber accept-loss ann");
        var sync = await phone.SyncAsync(phone.Contacts, history.Token);
        AssertNoRemovals(sync);
        var bodies = await Task.WhenAll(sync.Hrefs.Select(async href => (await phone.GetAsync(href)).Text));
        Assert.Equal(contacts.Select(contact => Encoding.UTF8.GetString(contact.Body)).Order(StringComparer.Ordinal), bodies.Order(StringComparer.Ordinal));

        // The new deployment is backed up, and nothing else is left to do.
        await RunAsync("pim vault run");
        await RunAsync("pim recover end");
        Assert.Equal(VerdictKind.Healthy, KindOf(await DiagnoseAsync()));
    }

    private static bool IsRestoreWithLostKey(string line) => line.StartsWith("  Pim__Replication__LostRecordKeys__", StringComparison.Ordinal);

    private static bool SaysToWait(CommandLine result) => result.Error.Contains("Wait until it has finished", StringComparison.Ordinal);

    private static void AssertNoRemovals(Answer sync)
    {
        Assert.Equal(207, sync.Code);
        Assert.DoesNotContain(" 404 ", sync.Text, StringComparison.Ordinal);
    }
}
