using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: no front end shows a deleted account as empty. Method: the account is deleted after a request has passed its password check.</summary>
[Collection(nameof(GatewayTests))]
public sealed class DeletedMeanwhileTests(GatewayHost host)
{
    private const string Xml = "application/xml", Tags = "<propfind xmlns='DAV:'><prop><getetag/></prop></propfind>";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData("sync"), InlineData("listing"), InlineData("home"), InlineData("multiget"), InlineData("put")]
    public async Task Request_that_began_before_the_deletion_gets_401(string kind)
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        var token = (await phone.SyncAsync(phone.Contacts, string.Empty)).SyncToken;
        var (line, type, body) = kind switch
        {
            "sync" => ($"REPORT {phone.Contacts}", Xml,
                $"<sync-collection xmlns='DAV:'><sync-token>{token}</sync-token><sync-level>1</sync-level><prop><getetag/></prop></sync-collection>"),
            "listing" => ($"PROPFIND {phone.Contacts}", Xml, Tags),
            "home" => ($"PROPFIND /dav/addressbooks/{phone.Segment}/", Xml, Tags),
            "multiget" => ($"REPORT {phone.Contacts}", Xml,
                "<c:addressbook-multiget xmlns='DAV:' xmlns:c='urn:ietf:params:xml:ns:carddav'>"
                + $"<prop><getetag/></prop><href>{phone.Contacts}a.vcf</href></c:addressbook-multiget>"),
            _ => ($"PUT {phone.Contacts}b.vcf", "text/vcard", Samples.Card("b")),
        };
        using var slow = new SlowClient(
            host, $"Authorization: {Phone.Credential(phone.Subscriber.Value, phone.Password)}", $"Depth: {(kind is "listing" or "home" ? 1 : 0)}");
        var request = await slow.BeginAsync(line, type, body.Length);
        Assert.Equal(100, request.Status);

        await host.Client.Operator.Subscriber(phone.Subscriber).DeleteAccountAsync(Stop);
        await request.SendAsync(body);

        Assert.Equal(401, request.Status);
    }

    [Fact]
    public async Task Library_refuses_what_it_reads_from_the_status_too()
    {
        var phone = await host.NewPhoneAsync();
        var subscriber = host.Client.Operator.Subscriber(phone.Subscriber);
        await subscriber.DeleteAccountAsync(Stop);

        Func<Task>[] reads =
        [
            () => subscriber.GetCollectionsAsync(Stop),
            () => subscriber.ReadItemAsync(CollectionId.Contacts, new ItemName("a.vcf"), Stop),
            () => subscriber.GetProfileAsync(Stop),
            () => host.Client.Operator.Shares(phone.Subscriber).ListAsync(Stop),
        ];

        foreach (var read in reads)
            Assert.Equal(InvalidReason.AccountDeleted, (await Assert.ThrowsAsync<InvalidException>(read)).Reason);
    }
}
