using System.Diagnostics.Metrics;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Faults;
using OrleansPim.Silo.Subscribers.Scheduling;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Silo.Subscribers.Scheduling;

/// <summary>A real node that sends mail to a port on loopback, and the changes of its organizers.</summary>
internal sealed class SchedulingNode : IAsyncDisposable
{
    private static readonly DeviceId Device = new("phone");

    public SchedulingNode(params string[] arguments) => Running = new RunningNode
    {
        MoreArguments =
        [
            $"--Pim:Mail:Server=smtp://127.0.0.1:{MailPort}", "--Pim:Mail:PlainText=true", "--Pim:Mail:From=Example Cloud <calendar@example.org>",
            "--Pim:Mail:PagesUrl=https://pim.example.org", "--Pim:Scheduling:SendMail=true", "--Pim:Faults:Allowed=true",
            "--Pim:Scheduling:Wait=00:00:00.2", .. arguments,
        ],
    };

    public int MailPort { get; } = FreePort.Take();

    public RunningNode Running { get; }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public static string EventOf(string organizer, params string[] guests) => $"""
        BEGIN:VCALENDAR
        VERSION:2.0
        PRODID:-//Example//Phone//EN
        BEGIN:VEVENT
        UID:lunch
        DTSTAMP:20200101T080000Z
        DTSTART:20990105T090000Z
        DTEND:20990105T100000Z
        SUMMARY:Lunch
        ORGANIZER:mailto:{organizer}@example.org
        {string.Join('\n', guests.Select(guest => $"ATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:{guest}"))}
        END:VEVENT
        END:VCALENDAR

        """.ReplaceLineEndings("\r\n");

    public T Service<T>()
        where T : notnull => Running.Node.Services.GetRequiredService<T>();

    public SubscriberClient Subscriber(string name) => Service<PimClient>().Operator.Subscriber(SubscriberId.Parse(name));

    /// <summary>Provisions a subscriber with the address <c>name@example.org</c>, who gets no notices by mail, so that tests can count the others.</summary>
    public async Task<Phone> AddAsync(string name, bool confirms = true)
    {
        var profile = new SubscriberProfile { Name = name, Email = $"{name}@example.org" };
        var request = new ProvisionRequest { RequestId = new RequestIdSource().Next(), Device = Device, Profile = profile };
        var result = await Subscriber(name).ProvisionAsync(request, Stop);
        if (confirms)
        {
            var made = await Subscriber(name).Access.MakeLinkAsync(new LinkRequest(LinkPurpose.ConfirmEmail, Device) { Email = profile.Email }, Stop);
            Assert.True(await Subscriber(name).Access.ConfirmEmailAsync(made.Link!.Secret, Device, Stop));
        }

        await Subscriber(name).Scheduling.ChangeAsync(Device, new SetSchedulingOptions(null, null) { OmitsNoticeMails = true }, Stop);
        return new Phone(Running.Gateway, SubscriberId.Parse(name), result.Credential!.Password);
    }

    public Task InviteAsync(string organizer, params string[] guests) => ChangeAsync(organizer, new PutItem
    {
        Collection = CollectionId.Calendar,
        Name = Lunch,
        Body = Encoding.UTF8.GetBytes(EventOf(organizer, guests)),
        ContentType = "text/calendar",
        Uid = "lunch",
        Component = "VEVENT",
        Scheduling = SchedulingIntent.Default,
    });

    public Task CancelAsync(string organizer) =>
        ChangeAsync(organizer, new DeleteItem { Collection = CollectionId.Calendar, Name = Lunch, Scheduling = SchedulingIntent.Default });

    /// <summary>The guest's line in the organizer's event.</summary>
    public async Task<string> ReadGuestAsync(string organizer, string guest) =>
        Encoding.UTF8.GetString((await Subscriber(organizer).ReadItemAsync(CollectionId.Calendar, Lunch, Stop))!.Body!)
            .Replace("\r\n ", string.Empty, StringComparison.Ordinal).Split("\r\n").Single(line => line.EndsWith($":{guest}", StringComparison.Ordinal));

    public async Task AwaitStatusAsync(string organizer, string guest, string status)
    {
        var line = string.Empty;
        await Eventually.HoldsAsync(
            $"{guest} has the status {status}",
            async () => (line = await ReadGuestAsync(organizer, guest)).Contains($"SCHEDULE-STATUS={status}", StringComparison.Ordinal), () => line);
    }

    /// <summary>Waits until a gauge of this node has a value. The route <c>/metrics</c> would mix the nodes of parallel tests.</summary>
    public async Task AwaitGaugeAsync(string name, double expected)
    {
        var (meters, value) = (Service<IMeterFactory>(), (double?)null);
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, own) =>
        {
            if (instrument.Name == name && instrument.Meter.Scope == meters)
                own.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, measured, _, _) => value = measured);
        listener.Start();
        await Eventually.HoldsAsync($"{name} is {expected}", () =>
        {
            listener.RecordObservableInstruments();
            return value == expected;
        }, () => $"{value}");
    }

    /// <summary>Puts the clock past the wait and the lease of an outbox, and sweeps as a silo does after its start.</summary>
    public Task SweepLaterAsync()
    {
        Service<ClockFault>().Inject(TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(5));
        return ActivatorUtilities.CreateInstance<OutboxSweepJob>(Running.Node.Services).RunAsync(Stop);
    }

    public ValueTask DisposeAsync() => Running.DisposeAsync();

    private static ItemName Lunch => new("lunch.ics");

    private Task<ChangeResult> ChangeAsync(string organizer, Change change) => Subscriber(organizer).ChangeAsync(Device, [change], Stop);
}
