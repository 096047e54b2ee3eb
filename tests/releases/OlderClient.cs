// A program of another team, which `.ci/release clients` compiles against older client libraries. It may use only the API of the oldest.
// Arguments: the silo's gateway port, and the password of the subscriber ann, who has the contact phone.vcf. OlderClientTests compares the output.
using System.Globalization;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansPim.Client;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Sync;

var builder = Host.CreateApplicationBuilder();
builder.Logging.ClearProviders();
builder.UseOrleansClient(client => client.UseLocalhostClustering(int.Parse(args[0], CultureInfo.InvariantCulture)));
builder.Services.AddOrleansPimClient();
using var host = builder.Build();
using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
var stop = limit.Token;
await host.StartAsync(stop);
Console.WriteLine($"library: {typeof(IPimClient).Assembly.GetName().Version!.ToString(3)}");

var pim = host.Services.GetRequiredService<IPimClient>();
var ann = pim.Subscriber(SubscriberId.Parse("ann"));
var device = new DeviceId("phone");
var provisioned = await pim.Subscriber(SubscriberId.Parse("ben")).ProvisionAsync(new RequestId(Guid.NewGuid()), device, stop);
Console.WriteLine($"provisioned: {provisioned.Created}");
Console.WriteLine($"right password: {(await ann.AuthenticateAsync(args[1], stop)).Device?.ToString() ?? "denied"}");
Console.WriteLine($"wrong password: {(await ann.AuthenticateAsync(provisioned.Credential!.Password, stop)).Device?.ToString() ?? "denied"}");

var next = new SyncRequest { Collection = CollectionId.Contacts, Since = 0, Device = device };
await SyncAsync();
var found = (await ann.GetItemsAsync(CollectionId.Contacts, [new ItemName("phone.vcf")], stop))[0]!;
Console.WriteLine($"read: {Encoding.UTF8.GetString(found.Body!).Split("\r\n").Single(line => line.StartsWith("UID:", StringComparison.Ordinal))}");

var edit = Card("phone", "Edited") with { IfMatch = found.Info.ETag };
await ChangeAsync("edit and add", edit, Card("brief", "Brief"));
await ChangeAsync("edit with an outdated ETag", Card("phone", "Too late") with { IfMatch = found.Info.ETag });
await SyncAsync();
await ChangeAsync("delete", new DeleteItem { Collection = CollectionId.Contacts, Name = new ItemName("brief.vcf") });
await SyncAsync();
var listed = await ann.ListAsync(new ListRequest { Collection = CollectionId.Contacts }, stop);
Console.WriteLine($"list: {string.Join(", ", listed!.Items.Select(item => item.Info.Name))}");

var photo = Enumerable.Range(0, 1_100_000).Select(index => (byte)(index % 251)).ToArray();
using var upload = new MemoryStream(photo);
var content = await ann.WriteContentAsync(upload, stop);
await ChangeAsync("photo", new PutItem { Collection = CollectionId.Photos, Name = new ItemName("a.jpg"), Content = content, ContentType = "image/jpeg" });
using var download = new MemoryStream();
await foreach (var chunk in ann.ReadContentAsync(content, stop))
    download.Write(chunk.Span);
Console.WriteLine($"photo reads back: {photo.AsSpan().SequenceEqual(download.ToArray())}");

try
{
    await pim.Subscriber(SubscriberId.Parse("nobody")).GetCollectionsAsync(stop);
}
catch (InvalidException exception)
{
    Console.WriteLine($"unknown subscriber: {exception.Reason}");
}

await host.StopAsync(stop);

static PutItem Card(string uid, string name) => ItemFormat.ToPut(
    CollectionId.Contacts, new ItemName($"{uid}.vcf"), Encoding.UTF8.GetBytes($"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:{name}\r\nEND:VCARD\r\n"));

async Task ChangeAsync(string what, params Change[] changes)
{
    var result = await ann.ChangeAsync(new ChangeRequest { RequestId = new RequestId(Guid.NewGuid()), Device = device, Changes = changes }, stop);
    Console.WriteLine($"{what}: {(result.IsCommitted ? "committed" : result.Refusal!.Reason)}");
}

async Task SyncAsync()
{
    var page = (await ann.SyncAsync(next, stop))!;
    var changes = page.Changes.Select(change => change.Info is null ? $"{change.Name} deleted" : $"{change.Name}");
    Console.WriteLine($"sync: {page.Token}, {string.Join(", ", changes.Order(StringComparer.Ordinal))}");
    next = next with { Since = page.Sequence, Epoch = page.Epoch, AtLeast = page.LedgerSequence };
}
