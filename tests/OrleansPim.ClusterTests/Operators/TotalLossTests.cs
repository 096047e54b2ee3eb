using System.IO.Compression;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Clients;
using OrleansPim.ClusterTests.Data;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Operators;

/// <summary>
/// Goal: after the data folder was deleted with everything in it, the one command that the node names brings everybody back, and a phone notices nothing.
/// Method: node, <c>pim</c> and <c>python3</c> as processes, a device that keeps sync tokens.
/// </summary>
public sealed class TotalLossTests : IAsyncLifetime
{
    private const int DataMissing = 3;
    private const int PhotoLength = 3 * 1024 * 1024;

    private readonly TemporaryFolder _folder = new();
    private readonly NodeProcess _node;
    private SubscriberAdded? _account;

    public TotalLossTests() => _node = new NodeProcess(("Pim__DataPath", Data), ("Pim__Vault__Path", Vault));

    private string Data => Path.Combine(_folder.Path, "data");

    private string Vault => Path.Combine(_folder.Path, "vault");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await _node.StartAsync();
        _account = await _node.Administration.AddSubscriberAsync("ann", "phone", Stop);
        var phone = PhoneSteps.NewPhone(_node.Gateway, _account);
        foreach (var contact in new ContactSource(seed: 31).Take(30))
        {
            var stored = await phone.TryPutContactAsync(contact.Uid + ".vcf", contact.Text);
            Assert.True(stored is { IsSuccess: true }, $"{stored?.Status}");
        }

        var photo = new byte[PhotoLength];
        new Random(32).NextBytes(photo);
        using var http = NewClient();
        using var taken = await http.PutAsync(new Uri("dav/photos/ann/2026%3A%20the%20sea.jpg", UriKind.Relative), new ByteArrayContent(photo), Stop);
        taken.EnsureSuccessStatusCode();
        Assert.True((await _node.Administration.RunVaultAsync(Stop)).Healthy);
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    [Trait("Category", "Smoke")]
    public async Task One_command_brings_everybody_back_and_a_phone_goes_on_with_its_token_and_password()
    {
        var phone = new TokenDevice(_node.Gateway, _account!);
        Assert.All(await phone.SyncAsync(), status => Assert.Equal(207, status));
        var held = phone.Held("contacts").ToDictionary();
        var before = await ExportAsync();
        var ahead = await KillWithPhoneAheadOfVaultAsync();
        var heldAhead = ahead.Held("contacts").ToDictionary();

        await LoseAndRestoreAsync();

        Assert.All(await phone.SyncAsync(), status => Assert.Equal(207, status));
        Assert.Equal(30, held.Count);
        Assert.Equal(held, phone.Held("contacts").ToDictionary());
        Assert.Equal(before, await ExportAsync());

        // A phone that was ahead of the vault keeps its copy, and the operator is told of it.
        Assert.All(await ahead.SyncAsync(), status => Assert.Equal(207, status));
        Assert.Equal(2, heldAhead.Count);
        Assert.Equal(heldAhead, ahead.Held("contacts").ToDictionary());
        var impact = await _node.Administration.GetImpactAsync(after: null, limit: 100, Stop);
        var affected = Assert.Single(impact.Affected, one => one.State != AffectedSubscriber.Paused);
        Assert.Equal(("bob", AffectedSubscriber.DeviceAhead, 1), (affected.Id, affected.State, affected.MayBeMissing));
        Assert.Equal(["phone"], affected.Devices);

        // The vault goes on as well: the same deployment, and a history that continues.
        var vault = await _node.Administration.RunVaultAsync(Stop);
        Assert.True(vault.Healthy, $"{vault}");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task One_person_comes_back_while_the_node_runs_and_phones_see_it_at_once()
    {
        var before = await ExportAsync();
        var then = $"{TimeProvider.System.GetUtcNow():O}";
        using var http = NewClient();
        using var deleted = await http.DeleteAsync(new Uri("dav/photos/ann/2026%3A%20the%20sea.jpg", UriKind.Relative), Stop);
        deleted.EnsureSuccessStatusCode();
        Assert.Equal(before.Count - 1, (await ExportAsync()).Count);

        var report = await _node.Administration.RestoreFromVaultAsync("ann", new VaultRestoreOrder(then), Stop);

        Assert.Equal((1, 0), (report.Restored, report.Removed));
        Assert.Equal(before, await ExportAsync());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Python_alone_turns_the_vault_into_the_files_that_the_service_answers()
    {
        var python = ExternalProgram.Require("python3");
        var files = Path.Combine(_folder.Path, "files");

        (await python.RunAsync(_folder.Path, new Dictionary<string, string>(), Path.Combine(Checkout.Root, "client", "vault", "unpack.py"), Vault, files)).Succeeded();

        var root = Path.Combine(files, "ann");
        var unpacked = Directory.EnumerateFiles(root, "*", SearchOption.AllDirectories)
            .ToDictionary(path => Path.GetRelativePath(root, path), path => Convert.ToHexString(File.ReadAllBytes(path)));
        Assert.Equal(31, unpacked.Count);
        Assert.Equal(await ExportAsync(), unpacked);
    }

    // The vault is put back to what it was before the phone's last change, as if no run had come in between.
    private async Task<TokenDevice> KillWithPhoneAheadOfVaultAsync()
    {
        var account = await _node.Administration.AddSubscriberAsync("bob", "phone", Stop);
        var client = PhoneSteps.NewPhone(_node.Gateway, account);
        var contacts = new ContactSource(seed: 33).Take(2);
        (await client.PutCardAsync("early.vcf", contacts[0].Text)).EnsureSuccess();
        Assert.True((await _node.Administration.RunVaultAsync(Stop)).Healthy);
        var copy = Path.Combine(_folder.Path, "copy");
        foreach (var file in Directory.EnumerateFiles(Vault, "*", SearchOption.AllDirectories).Where(file => Path.GetFileName(file) != "writer.lock"))
        {
            var target = Path.Combine(copy, Path.GetRelativePath(Vault, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        (await client.PutCardAsync("late.vcf", contacts[1].Text)).EnsureSuccess();
        var phone = new TokenDevice(_node.Gateway, account);
        await phone.SyncAsync();
        await _node.KillAsync();
        Directory.Delete(Vault, recursive: true);
        Directory.Move(copy, Vault);
        return phone;
    }

    // With the very command that the node has named.
    private async Task LoseAndRestoreAsync()
    {
        Directory.Delete(Data, recursive: true);
        _node.Launch();
        Assert.Equal(DataMissing, await _node.WaitForExitAsync());
        var command = _node.Log.First(" vault restore --all ").Trim().Split(' ');
        Assert.Equal("dotnet", command[0]);
        var restored = (await ExternalProgram.Dotnet.RunAsync(_folder.Path, new Dictionary<string, string>(), command[1..])).Succeeded();
        Assert.DoesNotContain("fail:", restored.Output, StringComparison.Ordinal);
        await _node.StartAsync();
    }

    // What the service has, file by file.
    private async Task<Dictionary<string, string>> ExportAsync()
    {
        using var http = NewClient();
        using var archive = new ZipArchive(new MemoryStream(await http.GetByteArrayAsync(new Uri("api/v1/subscribers/ann/export", UriKind.Relative), Stop)));
        var files = new Dictionary<string, string>();
        foreach (var entry in archive.Entries.Where(entry => entry.FullName != "manifest.json"))
        {
            using var content = new MemoryStream();
            await using (var stream = await entry.OpenAsync(Stop))
                await stream.CopyToAsync(content, Stop);
            files.Add(entry.FullName, Convert.ToHexString(content.ToArray()));
        }

        return files;
    }

    private HttpClient NewClient()
    {
        return Phone.NewClient(_node.Gateway, _account!.Id, _account.Password);
    }
}
