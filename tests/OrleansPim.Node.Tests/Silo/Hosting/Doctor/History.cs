using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Repair;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Silo.Hosting.Doctor;

/// <summary>A stopped deployment, an older copy of all its folders, and the copy of a device that has synced everything.</summary>
internal sealed class History : IAsyncDisposable
{
    private static readonly string[] KeyFiles = ["record.key", "former.keys"];
    private static readonly string[] Five = [.. Disaster.Names, "delta", "epsilon"];

    private readonly Site _now = new();
    private readonly TemporaryFolder _old = new();

    public Phone Phone { get; private set; } = null!;

    /// <summary>The device's items.</summary>
    public List<DeviceItem> Items { get; } = [];

    /// <summary>The device's sync token of the contacts.</summary>
    public string Token { get; private set; } = string.Empty;

    public static async Task<History> BuildAsync(Change change)
    {
        var history = new History();
        await history.RunAsync(change);
        return history;
    }

    /// <summary>Fills a site with what the disaster has left.</summary>
    public void Apply(Disaster disaster, Site site)
    {
        site.RecoveryKey = _now.RecoveryKey;
        Directory.CreateDirectory(site.Data);
        foreach (var (name, fate) in Disaster.Names.Zip(disaster.Regions))
            CopyFolder(fate, $"data/regions/{name}", site);
        CopyFolder(disaster.Vault, "vault", site);
        CopyFiles(disaster.Folder, name => !KeyFiles.Contains(name), site);
        CopyFiles(disaster.Key, KeyFiles.Contains, site);
        if (disaster.Folder != Fate.Lost)
            File.WriteAllText(Path.Combine(site.Data, "vault.seen"), site.Vault);
    }

    public async ValueTask DisposeAsync()
    {
        await _now.DisposeAsync();
        _old.Dispose();
    }

    private string RootOf(Fate fate) => fate == Fate.Old ? _old.Path : _now.Folder;

    private void CopyFolder(Fate fate, string path, Site site)
    {
        if (fate != Fate.Lost)
            NewerRegionsTests.Copy(Path.Combine(RootOf(fate), path), Path.Combine(site.Folder, path));
    }

    private void CopyFiles(Fate fate, Func<string, bool> isWanted, Site site)
    {
        foreach (var file in fate == Fate.Lost ? [] : new DirectoryInfo(Path.Combine(RootOf(fate), "data")).GetFiles().Where(file => isWanted(file.Name)))
            file.CopyTo(Path.Combine(site.Data, file.Name));
    }

    private async Task RunAsync(Change change)
    {
        _now.SetRegions(change == Change.Resize ? Five : Disaster.Names);
        _now.Settings["Pim__Replication__FormsEncrypted"] = $"{change != Change.Conversion}";
        await _now.StartAsync();
        await LockVaultAsync();
        var password = (await _now.AskAsync("pim subscriber add ann")).GetProperty("password").GetString();
        Phone = new Phone(_now.Node!.GatewayAddress, SubscriberId.Parse("ann"), password);
        await FillAsync(isOld: true);
        await _now.StopAsync();
        NewerRegionsTests.Copy(_now.Folder, _old.Path);

        await _now.StartAsync();
        await ChangeAsync(change);
        var counted = Count();
        await FillAsync(isOld: false);
        Token = (await Phone.SyncAsync(Phone.Contacts, "")).SyncToken;

        // A copy is recognized as old once the other regions have recorded a later counter.
        await Eventually.HoldsAsync("the counters have advanced", () => Count() >= counted + 2);
        await _now.StopAsync();

        long Count() => _now.Node!.Services.GetRequiredService<RegionRecoverer>().See()?.Stores.Values.Min(store => store.Counter) ?? 0;
    }

    private async Task LockVaultAsync()
    {
        using var http = new HttpClient { BaseAddress = _now.Node!.AdministrationAddress };
        http.DefaultRequestHeaders.Authorization = new("Bearer", (await File.ReadAllTextAsync(Path.Combine(_now.Data, "admin.token"))).Trim());
        var key = await http.GetFromJsonAsync<JsonElement>("/admin/vault/recovery-key");
        (await http.PutAsJsonAsync("/admin/vault/recovery-key", key)).EnsureSuccessStatusCode();
        _now.RecoveryKey = key.GetProperty("text").GetString()!;
    }

    private async Task ChangeAsync(Change change)
    {
        await _now.AwaitAllVotesAsync();
        switch (change)
        {
            case Change.Rotation:
                (await _now.RunAsync("pim region rotate-key")).Succeeded();
                break;
            case Change.Conversion:
                (await _now.RunAsync("pim upgrade finalize --yes")).Succeeded();
                await Eventually.HoldsAsync("the regions are converted", () =>
                    _now.Node!.Services.GetRequiredService<RegionSupervisor>().Configuration?.KeyRing is { Active: not null, IsConverted: true });
                break;
            case Change.Resize:
                (await _now.RunAsync("pim region resize alpha beta gamma")).Succeeded();
                await _now.StopAsync();
                _now.SetRegions(Disaster.Names);
                await _now.StartAsync();
                break;
        }
    }

    private async Task FillAsync(bool isOld)
    {
        Phone = Phone.At(_now.Node!.GatewayAddress);
        var prefix = isOld ? "old" : "new";
        foreach (var name in (string[])[$"{prefix}-1", $"{prefix}-2"])
            await PutAsync($"{Phone.Contacts}{name}.vcf", "text/vcard", Encoding.UTF8.GetBytes(Samples.Card(name)), isOld);
        await PutAsync($"{Phone.Photos}{prefix}.jpg", "image/jpeg", Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(prefix, 30_000))), isOld);
        (await _now.RunAsync("pim vault run")).Succeeded();
    }

    private async Task PutAsync(string path, string type, byte[] body, bool isOld)
    {
        using var content = new ByteArrayContent(body) { Headers = { ContentType = new(type) } };
        var sentAt = TimeProvider.System.GetUtcNow();
        Items.Add(new DeviceItem(path, (await Phone.SendAsync("PUT", path, content)).EnsureSuccess().ETag!, body, isOld, sentAt));
    }
}

/// <summary>An item as the device has it.</summary>
/// <param name="Path">Its URL.</param>
/// <param name="ETag">Its ETag.</param>
/// <param name="Body">Its content.</param>
/// <param name="IsOld">Whether the old copy has it too.</param>
/// <param name="SentAt">A time before it was stored.</param>
internal sealed record DeviceItem(string Path, string ETag, byte[] Body, bool IsOld, DateTimeOffset SentAt)
{
    public bool IsContact => Path.EndsWith(".vcf", StringComparison.Ordinal);
}
