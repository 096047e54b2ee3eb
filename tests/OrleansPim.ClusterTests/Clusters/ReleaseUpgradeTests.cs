using System.Net;
using System.Text.RegularExpressions;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Data;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Clusters;

/// <summary>Goal: an upgrade from a release, and a rollback to it, lose nothing. Method: a real build of that release beside this one.</summary>
/// <param name="version">The release, as <c>.ci/release</c> names it.</param>
public abstract class ReleaseUpgradeTests(string version)
{
    private const int ContactsPerStep = 10;

    private static readonly Uri Event = new("/dav/calendars/ann/calendar/a.ics", UriKind.Relative);

    private readonly Queue<SampleItem> _unused = new(new ContactSource(seed: 52).Take(10 * ContactsPerStep));
    private readonly List<SampleItem> _acknowledged = [];

    private protected static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>Settings of every process of the cluster.</summary>
    private protected virtual IReadOnlyList<(string Name, string Value)> ClusterSettings => [];

    /// <summary>The command that runs the release.</summary>
    private protected string[] Release => ["dotnet", Checkout.RequireRelease(version)];

    [Fact]
    public async Task Cluster_keeps_every_contact_through_a_rolling_upgrade_and_a_rollback()
    {
        var previous = Checkout.RequireRelease(version);
        await using var cluster = new ClusterProcesses { Settings = ClusterSettings };
        var init = cluster.NewOfProgram(previous, "init");
        init.Launch();
        Assert.Equal(0, await init.WaitForExitAsync());
        var (oldSilo, oldGateway) = (cluster.NewOfProgram(previous, "silo"), cluster.NewOfProgram(previous, "gateway"));
        var (newSilo, newGateway) = (cluster.NewSilo(), cluster.NewGateway());
        await Task.WhenAll(oldSilo.StartAsync(), oldGateway.StartAsync());
        var account = await oldSilo.Administration.AddSubscriberAsync("ann", "phone", Stop);
        await WriteAndReadAllAsync(oldGateway, account);

        // Both versions are members of one cluster, and then the old gateway calls the new silo.
        await newSilo.StartAsync();
        await WriteAndReadAllAsync(oldGateway, account);
        Assert.Equal(0, await oldSilo.StopAsync());
        await WriteAndReadAllAsync(oldGateway, account);

        await newGateway.StartAsync();
        Assert.Equal(0, await oldGateway.StopAsync());
        await WriteAndReadAllAsync(newGateway, account);
        using var http = Phone.NewClient(newGateway.Gateway, account.Id, account.Password);
        var restored = await RestoreEventAsync(newSilo, http);

        // The rollback: the old silo reads what the new one stored, and the new gateway calls it.
        await oldSilo.StartAsync();
        Assert.Equal(0, await newSilo.StopAsync());
        await WriteAndReadAllAsync(newGateway, account);
        Assert.Equal(restored, await http.GetStringAsync(Event, Stop));
        await CheckRollbackAsync(oldSilo, http);
        await oldSilo.AllRegionsVoteAsync();
    }

    [Fact]
    public async Task Upgraded_node_continues_the_old_vault_and_restores_the_backups_of_both_versions()
    {
        await using var node = new NodeProcess { Command = Release };
        await node.StartAsync();
        var untouched = await node.Administration.AddSubscriberAsync("bob", "phone", Stop);
        var bobsContact = _unused.Dequeue();
        var bobsPhone = PhoneSteps.NewPhone(node.Gateway, untouched);
        await PutAsync(node, bobsPhone, bobsContact);
        var account = await node.Administration.AddSubscriberAsync("ann", "phone", Stop);
        await WriteAndReadAllAsync(node, account);
        await BackUpAndStopAsync(node);

        node.Command = null;
        await node.StartAsync();
        await WriteAndReadAllAsync(node, account);
        await BackUpAndStopAsync(node);

        Directory.Delete(node.DataFolder, recursive: true);
        node.Set("Pim__Role", "restore");
        node.Launch();
        Assert.True(await node.WaitForExitAsync() == 0, node.Log.ToString());
        node.Unset("Pim__Role");
        await node.StartAsync();
        await WriteAndReadAllAsync(node, account);
        Assert.Equal(bobsContact.Text, await bobsPhone.ReadAsync("contacts", bobsContact.Uid + ".vcf"));
    }

    /// <summary>Checks what is particular to the release, while its silo serves a gateway of this version.</summary>
    private protected abstract Task CheckRollbackAsync(NodeProcess oldSilo, HttpClient http);

    /// <summary>Reads what a phone compares to find out whether anything has changed.</summary>
    internal static async Task<(string Token, string Etags)> ReadSyncStateAsync(Phone phone, string collection)
    {
        var sync = (await phone.SyncAsync(collection, string.Empty)).Text;
        var etags = string.Join(' ', Regex.Matches(sync, "getetag>([^<]+)<").Select(match => match.Groups[1].Value));
        var token = Regex.Match(sync, "sync-token>([^<]+)<").Groups[1].Value;
        Assert.All([token, etags], part => Assert.NotEmpty(part));
        return (token, etags);
    }

    /// <returns>The body of an event whose <c>SEQUENCE</c> a restore has raised.</returns>
    private static async Task<string> RestoreEventAsync(NodeProcess silo, HttpClient http)
    {
        await PutEventAsync(0);
        var before = (await silo.Administration.GetSubscriberAsync("ann", Stop)).Sequence;
        await PutEventAsync(1);
        await silo.Administration.RestoreAsync("ann", new RestoreOrder($"{before}"), Stop);
        var body = await http.GetStringAsync(Event, Stop);
        Assert.Contains("SEQUENCE:2", body, StringComparison.Ordinal);
        return body;

        async Task PutEventAsync(int sequence)
        {
            using var content = new StringContent(
                "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:test\r\nBEGIN:VEVENT\r\nUID:a\r\nDTSTAMP:20260101T000000Z\r\n"
                + $"DTSTART:20260105T0{sequence}0000Z\r\nSEQUENCE:{sequence}\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n", null, "text/calendar");
            (await http.PutAsync(Event, content, Stop)).EnsureSuccessStatusCode();
        }
    }

    private static async Task BackUpAndStopAsync(NodeProcess node)
    {
        var vault = await node.Administration.RunVaultAsync(Stop);
        Assert.True(vault.Healthy, $"{vault}");
        Assert.Equal(0, await node.StopAsync());
    }

    private protected async Task WriteAndReadAllAsync(NodeProcess gateway, SubscriberAdded account)
    {
        var phone = PhoneSteps.NewPhone(gateway.Gateway, account);
        for (var index = 0; index < ContactsPerStep; index++)
        {
            var contact = _unused.Dequeue();
            await PutAsync(gateway, phone, contact);
            _acknowledged.Add(contact);
        }

        Assert.Equal(_acknowledged.Count, (await phone.NamesAsync("contacts")).Count);
        foreach (var contact in _acknowledged)
            Assert.Equal(contact.Text, await phone.ReadAsync("contacts", contact.Uid + ".vcf"));
    }

    // While a silo joins or leaves, a gateway may answer 503, and a phone then repeats its request. Any other failure fails the test.
    private static Task PutAsync(NodeProcess gateway, Phone phone, SampleItem contact) => Eventually.HoldsAsync("a contact is stored", async () =>
    {
        var answer = await phone.TryPutContactAsync(contact.Uid + ".vcf", contact.Text);
        Assert.True(answer is { IsSuccess: true } or { Status: HttpStatusCode.ServiceUnavailable }, $"{answer?.Status}\n{gateway.Log}");
        return answer is { IsSuccess: true };
    }, gateway.Log.ToString);
}
