using System.Net;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using MimeKit;
using OrleansPim.Client;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Outbound.Mail;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Mail;

namespace OrleansPim.Tests.Silo.Desk;

/// <summary>A running node with a mail server, its customers, and people at its desk.</summary>
public sealed class DeskNode : IAsyncLifetime
{
    public const string PagesUrl = "https://pim.example.org";

    private MailServer? _mail;
    private RunningNode? _node;
    private int _people;

    /// <summary>Settings beside those for mail.</summary>
    public string[] MoreArguments { get; init; } = [];

    public RunningNode Node => _node!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        var options = new MailOptions();
        (_mail = await MailServer.StartAsync()).Configure(options);
        string[] mail = [$"--Pim:Mail:Server={options.Server}", "--Pim:Mail:PlainText=true", "--Pim:Mail:From=help@example.org", $"--Pim:Mail:PagesUrl={PagesUrl}"];
        _node = new RunningNode { MoreArguments = [.. mail, .. MoreArguments] };
        await _node.InitializeAsync();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Node.DisposeAsync();
        await _mail!.DisposeAsync();
    }

    /// <summary>The secret of the link in a mail or on a page.</summary>
    internal static string SecretIn(string text) => text.Split($"{PagesUrl}/add/")[1][..OneTimeLink.SecretLength];

    internal T Get<T>()
        where T : notnull => Node.Node.Services.GetRequiredService<T>();

    /// <summary>Names somebody new, unless a name is given.</summary>
    internal async Task<string> NewTokenAsync(OperatorRole role = OperatorRole.Support, string? name = null) =>
        (await Get<OperatorStore>().AddAsync(name ?? $"person-{Interlocked.Increment(ref _people)}", role, "test", TimeSpan.FromDays(1), Stop))!;

    /// <summary>A browser that is signed in: with a token, or as somebody new with the role support.</summary>
    internal async Task<FormClient> SignInAsync(string? token = null)
    {
        var browser = new FormClient(Node.Administration);
        Assert.Equal(200, (await browser.PressAsync(await browser.GetAsync("/desk"), "Sign in", ("token", token ?? await NewTokenAsync()))).Status);
        return browser;
    }

    /// <summary>A customer in Stockholm with the device <c>phone</c>.</summary>
    internal async Task<DeskCustomer> NewCustomerAsync(string id, string? name = null, string? phone = null)
    {
        var subscriber = Get<PimClient>().Operator.Subscriber(SubscriberId.Parse(id));
        var profile = new SubscriberProfile { Name = name, Email = $"{id}@example.org", Phone = phone, TimeZone = "Europe/Stockholm" };
        var made = await subscriber.ProvisionAsync(new ProvisionRequest { RequestId = new RequestId(Guid.NewGuid()), Device = new DeviceId("phone"), Profile = profile }, Stop);
        return new DeskCustomer(this, id, made.Credential!.Password);
    }

    /// <summary>The only mail that nobody has read, which has to be to this address.</summary>
    internal async Task<MimeMessage> ReadMailAsync(string to)
    {
        var mail = await _mail!.ReadAsync();
        Assert.Equal((to, 0), (Assert.Single(mail.To.Mailboxes).Address, _mail.Unread));
        return mail;
    }

    /// <summary>The newest page of the trail, as far as it concerns one customer.</summary>
    internal async Task<List<AuditRecord>> ReadTrailAsync(string id) =>
        [.. (await Get<AuditLog>().ReadAsync(page: null, Stop)).Entries.Select(entry => entry.Read()!).Where(order => order.For.Contains(id))];
}

/// <summary>A customer with one device, which speaks CardDAV and CalDAV.</summary>
internal sealed record DeskCustomer(DeskNode Desk, string Id, string Password)
{
    private static readonly HttpClient Http = new();
    private static readonly string[] Given = ["Samira", "Bengt", "Ingrid", "Olof", "Maja", "Henrik", "Astrid", "Viktor"];
    private static readonly string[] Family = ["Haddad", "Nyberg", "Sandell", "Ekholm", "Dahlin", "Forsman", "Wikner", "Lundqvist"];

    public string Page => $"/desk/{Id}";

    public SubscriberClient Subscriber => Desk.Get<PimClient>().Operator.Subscriber(SubscriberId.Parse(Id));

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>The same customer at a further device.</summary>
    public async Task<DeskCustomer> AddDeviceAsync(string label) => this with { Password = (await Subscriber.AddDeviceAsync(new DeviceId(label), Stop)).Credential!.Password };

    /// <summary>Stores so many different people, at most 64; the same ones under another prefix.</summary>
    public async Task AddContactsAsync(int count, string prefix = "private")
    {
        for (var number = 0; number < count; number++)
        {
            var card = $"BEGIN:VCARD\nVERSION:3.0\nUID:{prefix}-{number}\nFN:{Given[number % 8]} {Family[number / 8]}\nTEL:+46 70 555 01{number:00}\nEND:VCARD\n";
            await ExpectAsync(HttpMethod.Put, $"addressbooks/{Id}/contacts/{prefix}-{number}.vcf", new StringContent(card.ReplaceLineEndings("\r\n"), Encoding.UTF8, "text/vcard"));
        }
    }

    public async Task DeleteContactsAsync(int count)
    {
        for (var number = 0; number < count; number++)
            await ExpectAsync(HttpMethod.Delete, $"addressbooks/{Id}/contacts/private-{number}.vcf");
    }

    /// <summary>Stores an event of next week.</summary>
    public Task AddEventAsync(string name, string zone) => ExpectAsync(HttpMethod.Put, $"calendars/{Id}/calendar/{name}.ics", new StringContent(
        Events.Write($"DTSTART;TZID={zone}:{DateTime.UtcNow.AddDays(7):yyyyMMdd}T090000", uid: name), Encoding.UTF8, "text/calendar"));

    public Task AddPhotoAsync(string name) => ExpectAsync(HttpMethod.Put, $"photos/{Id}/{name}.jpg", new StringContent(name));

    public Task DeleteEventAsync(string name) => ExpectAsync(HttpMethod.Delete, $"calendars/{Id}/calendar/{name}.ics");

    public async Task<bool> IsLetInAsync() => await SendAsync(new HttpMethod("PROPFIND"), $"principals/{Id}/", null) != HttpStatusCode.Unauthorized;

    public async Task<int> CountAsync(CollectionId collection) => (await Subscriber.GetCollectionsAsync(Stop)).Single(one => one.Id == collection).ItemCount;

    /// <summary>What the customer is told of staff.</summary>
    public Task<IReadOnlyList<AccountOrder>> ReadOrdersAsync() => Desk.Get<PimClient>().Operator.GetOrdersAsync(Subscriber.Id, Stop);

    private async Task ExpectAsync(HttpMethod method, string path, HttpContent? body = null) => Assert.InRange((int)await SendAsync(method, path, body), 200, 204);

    private async Task<HttpStatusCode> SendAsync(HttpMethod method, string path, HttpContent? body)
    {
        using var request = new HttpRequestMessage(method, new Uri(Desk.Node.Gateway, $"/dav/{path}")) { Content = body, Headers = { { "Depth", "0" } } };
        request.Headers.Authorization = Phone.Credential(Id, Password);
        using var answer = await Http.SendAsync(request, Stop);
        return answer.StatusCode;
    }
}

/// <summary>Events as devices write them.</summary>
internal static class Events
{
    public static string Write(string lines, string zone = "", string uid = "one") =>
        $"BEGIN:VCALENDAR\nVERSION:2.0\nPRODID:test\n{zone}BEGIN:VEVENT\nUID:{uid}\nDTSTAMP:20260101T000000Z\nSUMMARY:Dentist\n{lines}\nEND:VEVENT\nEND:VCALENDAR\n".ReplaceLineEndings("\r\n");
}
