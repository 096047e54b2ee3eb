using System.Net.Http.Headers;
using System.Text;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Somebody in Stockholm with a phone, and a browser that is signed in.</summary>
internal sealed record Owner(GatewayHost Host, Phone Phone, FormClient Browser) : IDisposable
{
    public const string Zone = "Europe/Stockholm";

    public static async Task<Owner> NewAsync(GatewayHost host)
    {
        var phone = await host.NewPhoneAsync();
        await host.Client.Operator.Subscriber(phone.Subscriber).SetProfileAsync(new RequestId(Guid.NewGuid()), new DeviceId("phone"), new SubscriberProfile { TimeZone = Zone }, CancellationToken.None);
        return new Owner(host, phone, await host.SignInAsync(phone));
    }

    public static string Card(string uid, params string[] lines) => $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\n{string.Join("\r\n", lines)}\r\nEND:VCARD\r\n";

    public static string Calendar(string component, string uid, params string[] lines) =>
        Samples.Calendar($"BEGIN:{component}\r\nUID:{uid}\r\n{string.Join("\r\n", lines)}\r\nEND:{component}\r\n");

    /// <summary>The phone stores something at an address of its own.</summary>
    public async Task PutAsync(string path, byte[] body) => Assert.InRange((await Phone.SendAsync("PUT", path, new ByteArrayContent(body))).Code, 200, 299);

    public Task PutAsync(string path, string body) => PutAsync(path, Encoding.UTF8.GetBytes(body));

    public Task PutCardAsync(string uid, params string[] lines) => PutAsync($"{Phone.Contacts}{uid}.vcf", Card(uid, lines));

    public Task PutEventAsync(string uid, params string[] lines) => PutAsync($"{Phone.Calendar}{uid}.ics", Calendar("VEVENT", uid, lines));

    public Task PutTaskAsync(string uid, params string[] lines) => PutAsync($"{Phone.Tasks}{uid}.ics", Calendar("VTODO", uid, lines));

    /// <summary>What the phone gets of a collection, in the order of names.</summary>
    public async Task<List<string>> ReadAllAsync(string collection)
    {
        var bodies = new List<string>();
        foreach (var href in (await Phone.PropfindAsync(collection, 1, "<getetag/>")).Hrefs.Where(href => !href.EndsWith('/')).Order(StringComparer.Ordinal))
            bodies.Add((await Phone.GetAsync(href)).Text);
        return bodies;
    }

    /// <summary>How many entries the ledger has.</summary>
    public async Task<long> CountEntriesAsync() => (await Host.Client.Operator.Subscriber(Phone.Subscriber).GetInfoAsync(ReadConsistency.Linearizable, CancellationToken.None)).Sequence;

    public async Task<string> ReadAsync(string address) => (await Browser.GetAsync(address)).Text;

    /// <summary>Opens a page and presses a button on it.</summary>
    public async Task<WebPage> PressAsync(string address, string button, params (string Name, string? Value)[] typed) =>
        await Browser.PressAsync(await Browser.GetAsync(address), button, typed);

    /// <summary>Presses the button of a form with files; they come after its id and its account, and before its other fields.</summary>
    public Task<WebPage> SendFilesAsync(WebPage page, string button, params (string Name, byte[] Bytes)[] files)
    {
        var (action, _, fields) = page.Form(button);
        var form = new MultipartFormDataContent();
        var above = fields.TakeWhile(field => field.Name is "request" or "account").ToList();
        foreach (var (name, value) in above)
            form.Add(new StringContent(value), name);
        foreach (var (name, bytes) in files)
            form.Add(new ByteArrayContent(bytes) { Headers = { ContentType = new MediaTypeHeaderValue("image/png") } }, "files", name);
        foreach (var (name, value) in fields.Skip(above.Count))
            form.Add(new StringContent(value), name);
        return Browser.PostAsync(action, form);
    }

    public void Dispose() => Browser.Dispose();

    /// <summary>A vCard file with a new contact, an existing one, one with a new field, an unreadable one and a truncated one.</summary>
    public static byte[] MixedImport => Encoding.UTF8.GetBytes(
        Card("1", "FN:Alva Nord", "TEL;TYPE=CELL:070-1", "BDAY:--0509") + Card("2", "FN:Amira Aziz", "TEL:070-174 06 09")
        + Card("3", "FN:Erik Sand", "TEL:070-174 06 12", "EMAIL:erik@sand.example") + Card(new string('4', 300), "FN:Odd One", "BEGIN:X", "END:Y")
        + "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Cut Off\r\n");
}
