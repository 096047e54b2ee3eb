using System.Net;
using System.Net.Sockets;
using OrleansPim.Cli.Processes;
using OrleansPim.Client;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Subscribers.Search;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Gateway.Mail;

namespace OrleansPim.Tests.Silo.Subscribers.Scheduling;

/// <summary>Goal: an invitation reaches the right person once, and only when the operator allows it. Method: a real node and an SMTP sink.</summary>
[Trait("Category", "Slow")]
public sealed class InvitationDeliveryTests
{
    private const string Bob = "bob@example.net";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Mail_leaves_once_when_the_server_is_back_and_its_link_finds_the_invitation()
    {
        await using var node = new SchedulingNode();
        await node.Running.InitializeAsync();
        await node.AddAsync("ann");
        await node.InviteAsync("ann", Bob, MailServer.Unknown);
        await node.AwaitStatusAsync("ann", Bob, "1.0");

        await using var server = await MailServer.StartAsync(node.MailPort);
        await node.SweepLaterAsync();

        using var mail = await server.ReadAsync();
        await node.AwaitStatusAsync("ann", Bob, "1.1");
        await node.AwaitStatusAsync("ann", MailServer.Unknown, "5.2");
        Assert.Equal(("ann@example.org", 0), (mail.ReplyTo.Mailboxes.Single().Address, server.Unread));
        Assert.True(GuestToken.TryParse(mail.TextBody!.Split("https://pim.example.org/invitation/")[1][..GuestToken.Length], out var token));
        var found = await node.Service<PimClient>().FindInvitationAsync(token, Stop);
        Assert.Equal(("ann", Bob), (found!.Organizer.Value, found.Invitation.Guest));
    }

    [Fact]
    public async Task Mail_leaves_once_after_a_kill_between_the_commit_and_the_sending()
    {
        await using var node = new SchedulingNode();
        await node.Running.InitializeAsync();
        var gateway = new Uri($"http://127.0.0.1:{FreePort.Take()}");
        var phone = (await node.AddAsync("ann")).At(gateway);
        await node.Running.StopAsync();
        string[] command = ["dotnet", Path.Combine(AppContext.BaseDirectory, "OrleansPim.Silo.dll"), .. node.Running.Arguments, $"--Pim:Gateway:Url={gateway}"];

        using (var silent = new TcpListener(IPAddress.Loopback, node.MailPort))
        {
            silent.Start();
            await using var process = ChildProcess.Start("node", command, [], Path.Combine(node.Running.Folder, "node.log"));
            await Eventually.HoldsAsync("the node serves", () => ServesAsync(phone), () => process.Tail(30));
            Assert.Equal(HttpStatusCode.Created, (await phone.PutEventAsync($"{phone.Calendar}lunch.ics", SchedulingNode.EventOf("ann", Bob))).Status);
            using var connection = await silent.AcceptSocketAsync(Stop).AsTask().WaitAsync(Eventually.Deadline, TimeProvider.System, Stop);
            process.Kill();
            await process.WaitAsync(Stop);
        }

        await using var server = await MailServer.StartAsync(node.MailPort);
        await node.Running.InitializeAsync();
        await node.AwaitGaugeAsync("pim.scheduling.outboxes", 1);
        await node.SweepLaterAsync();

        Assert.Equal(Bob, (await server.ReadAsync()).To.Mailboxes.Single().Address);
        await node.AwaitStatusAsync("ann", Bob, "1.1");
        Assert.Equal(0, server.Unread);
    }

    [Fact]
    public async Task Subscriber_provisioned_a_moment_ago_gets_no_mail_although_many_have_typed_the_address()
    {
        await using var node = new SchedulingNode();
        await using var server = await MailServer.StartAsync(node.MailPort);
        await node.Running.InitializeAsync();
        await node.AddAsync("ann");
        foreach (var stranger in Enumerable.Range(0, 3 * IEmailDirectoryGrain.MaximumResults).Select(number => node.Subscriber($"b{number}")))
        {
            await stranger.ProvisionAsync(new DeviceId("phone"), Stop);
            await stranger.SetProfileAsync(new RequestIdSource().Next(), new DeviceId("phone"), new() { Email = "max@example.org" }, Stop);
        }

        await node.Service<EmailDirectory>().FindRecipientAsync("max@example.org", age: null, Stop);
        await node.AddAsync("max", confirms: false);
        await node.InviteAsync("ann", "max@example.org");

        await node.AwaitStatusAsync("ann", "max@example.org", "1.2");
        Assert.Equal(("max", 0), ((await node.Service<EmailDirectory>().FindAsync("max@example.org", Stop))[0].Value, server.Unread));
    }

    [Theory, InlineData(20, true), InlineData(1_000, false)]
    public async Task Large_directory_starts_no_early_round_and_never_calls_a_new_token_forged(int pauseSeconds, bool makesMessagesWait)
    {
        await using var node = new SchedulingNode("--Pim:Demo:Subscriber=");
        await node.Running.InitializeAsync();
        await node.AddAsync("ann");
        var directory = new EmailDirectory(node.Service<SubscriberIndex>(), TimeProvider.System) { PausePerSubscriber = TimeSpan.FromSeconds(pauseSeconds) };
        await Eventually.HoldsAsync("a round ends", async () => await Record.ExceptionAsync(() => directory.FindAsync("ann@example.org", Stop)) is null);
        await node.AddAsync("max");
        var token = GuestToken.Create(SubscriberId.Parse("max"), [1], "lunch", Bob);

        var failure = await Record.ExceptionAsync(() => directory.FindRecipientAsync("max@example.org", TimeSpan.Zero, Stop));

        Assert.Equal(makesMessagesWait ? typeof(UnavailableException) : null, failure?.GetType());
        Assert.Empty(await directory.FindRecipientAsync(Bob, TimeSpan.FromHours(1), Stop));
        Assert.Single(await directory.FindRecipientAsync("ann@example.org", TimeSpan.Zero, Stop));
        Assert.Empty(await directory.FindByTokenAsync(token, age: null, Stop));
        await Assert.ThrowsAsync<UnavailableException>(() => directory.FindByTokenAsync(token, TimeSpan.Zero, Stop));
    }

    [Theory]
    [InlineData("true", "although Pim:Scheduling:Enabled is true", "Scheduling is on")]
    [InlineData("", "finalize the upgrade and set", "the default after an upgrade")]
    public async Task Upgraded_deployment_schedules_only_after_finalizing_and_only_if_enabled(string enabled, string before, string after)
    {
        await using var node = new SchedulingNode("--Pim:Replication:FormsFinalized=false", $"--Pim:Scheduling:Enabled={enabled}");
        await node.Running.InitializeAsync();
        Assert.False(node.Service<ISchedulingOutlet>().IsEnabled);
        Assert.Contains(before, await StatusAsync(node.Running), StringComparison.Ordinal);

        Assert.Equal(0, (await CommandLine.RunAsync(node.Running, "upgrade", "finalize", "--yes")).ExitCode);

        Assert.Equal(enabled == "true", node.Service<ISchedulingOutlet>().IsEnabled);
        Assert.Contains(after, await StatusAsync(node.Running), StringComparison.Ordinal);
    }

    [Fact]
    public async Task New_node_schedules_between_subscribers_without_any_setting_also_after_a_restart()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        await node.StopAsync();
        await node.InitializeAsync();

        Assert.Contains("Scheduling is on between subscribers.", await StatusAsync(node), StringComparison.Ordinal);
    }

    private static async Task<string> StatusAsync(RunningNode node) => (await CommandLine.RunAsync(node, "status")).Output.ReplaceLineEndings(" ");

    private static async Task<bool> ServesAsync(Phone phone)
    {
        try
        {
            return (await phone.PropfindAsync(phone.Calendar, 0, string.Empty)).Status == HttpStatusCode.MultiStatus;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
