using System.Net.Sockets;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>
/// Goal: what a subscriber had all the time is in every listing, since clients take absence for deletion. Method: a client that reads slowly keeps the
/// listing between two pages, while the last contact gets a name that comes first.
/// </summary>
[Collection(nameof(GatewayTests))]
public sealed class RenamedMeanwhileTests(GatewayHost host)
{
    private const int Contacts = 6_000;
    private const string Id = "renamer";
    private static readonly string Filling = new('x', 150);

    /// <summary>Found by reading: it was under neither name.</summary>
    [Fact]
    public async Task What_is_renamed_behind_a_listing_is_in_it_nevertheless()
    {
        var client = host.Client.Operator.Subscriber(SubscriberId.Parse(Id));
        var password = (await client.ProvisionAsync(new DeviceId("phone"), CancellationToken.None)).Credential!.Password;
        var phone = new Phone(host.Address, client.Id, password);
        foreach (var numbers in Enumerable.Range(0, Contacts).Chunk(ChangeRequest.MaximumChanges))
            Assert.True((await client.ChangeAsync(new DeviceId("phone"), [.. numbers.Select(number => StateWorld.NewContact(NameOf(number), uid: $"u{number}"))], CancellationToken.None)).IsCommitted);

        using var slow = NewSlowClient(password);
        using var request = new HttpRequestMessage(new HttpMethod("PROPFIND"), new Uri(host.Address, phone.Contacts));
        request.Headers.Add("Depth", "1");
        using var answer = await slow.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, CancellationToken.None);
        var moved = await phone.SendAsync("MOVE", phone.Contacts + NameOf(Contacts - 1), (HttpContent?)null, ("Destination", phone.Contacts + "a.vcf"));
        var listing = await answer.Content.ReadAsStringAsync(CancellationToken.None);

        Assert.Equal(201, moved.Code);
        Assert.Contains(NameOf(Contacts - 2), listing, StringComparison.Ordinal);
        Assert.True(listing.Contains(NameOf(Contacts - 1), StringComparison.Ordinal) || listing.Contains("/a.vcf", StringComparison.Ordinal), "The contact is under neither name.");
    }

    private static string NameOf(int number) => $"c{number:0000}{Filling}.vcf";

    private static HttpClient NewSlowClient(string password)
    {
        var client = new HttpClient(new SocketsHttpHandler
        {
            ConnectCallback = static async (context, cancellationToken) =>
            {
                var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096 };
                await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            },
        });
        client.DefaultRequestHeaders.Authorization = Phone.Credential(Id, password);
        return client;
    }
}
