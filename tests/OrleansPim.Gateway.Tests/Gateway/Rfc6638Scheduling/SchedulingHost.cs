using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Mail;

namespace OrleansPim.Tests.Gateway.Rfc6638Scheduling;

/// <summary>One host with scheduling and a mail server, for all tests of this folder.</summary>
public sealed class SchedulingHost : IAsyncLifetime
{
    private MailServer _mail = null!;
    private int _people;

    public GatewayHost Host { get; private set; } = null!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _mail = await MailServer.StartAsync();
        Host = new GatewayHost { Scheduling = new() { Mail = _mail } };
        await Host.InitializeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        await _mail.DisposeAsync();
    }

    /// <summary>Creates a subscriber whose address was set by an operator, and differs from the user name.</summary>
    internal async Task<Person> NewPersonAsync(string? address = null)
    {
        var person = new Person(await Host.NewPhoneAsync(), address ?? $"person{Interlocked.Increment(ref _people)}@example.net");
        var profile = new SubscriberProfile { Email = person.Address };
        await Host.Client.Operator.Subscriber(person.Id).SetProfileAsync(new RequestId(Host.Cluster.Ids.NextId()), DeviceId.Administration, profile, Stop);
        return person;
    }

    /// <summary>Creates an organizer, and a guest who has the organizer among the contacts.</summary>
    internal async Task<(Person Organizer, Person Guest)> NewPairAsync()
    {
        var (organizer, guest) = (await NewPersonAsync(), await NewPersonAsync());
        await guest.AddContactAsync(organizer);
        return (organizer, guest);
    }

    internal async Task ConfirmAsync(Person person)
    {
        var (access, device) = (Host.Client.Operator.Subscriber(person.Id).Access, new DeviceId("phone"));
        var link = await access.MakeLinkAsync(new LinkRequest(LinkPurpose.ConfirmEmail, device) { Email = person.Address }, Stop);
        Assert.True(await access.ConfirmEmailAsync(link.Link!.Secret, device, Stop));
    }

    internal async Task SetAsync(Person person, SetSchedulingOptions options) =>
        Assert.Null(await Host.Client.Operator.Scheduling(person.Id).ChangeAsync(new DeviceId("phone"), options, Stop));

    /// <summary>Runs steps while the operator has scheduling disabled.</summary>
    internal async Task WhileDisabledAsync(Func<Task> steps)
    {
        Host.Scheduling!.IsEnabled = false;
        try
        {
            await steps();
        }
        finally
        {
            Host.Scheduling.IsEnabled = true;

            // The gateway learns the setting from a PROPFIND.
            await (await Host.NewPhoneAsync()).PropfindAsync("/dav/", 0, "<resourcetype/>");
        }
    }
}
