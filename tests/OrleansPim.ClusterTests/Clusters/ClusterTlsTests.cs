using OrleansPim.ClusterTests.Data;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Network;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Clusters;

/// <summary>Goal: nobody joins a cluster or calls its silos without a certificate of its authority. Method: real processes, some with certificates of another one or with none.</summary>
public sealed class ClusterTlsTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Only_whoever_has_a_certificate_of_the_authority_is_let_in()
    {
        using var ours = new TestAuthority();
        using var others = new TestAuthority("Other");
        await using var cluster = new ClusterProcesses();
        await cluster.InitializeRegionsAsync();
        var (first, second) = (cluster.NewSilo("east", SettingsOf(ours, "first")), cluster.NewSilo("east", SettingsOf(ours, "second")));
        var gateway = cluster.NewGateway("east", SettingsOf(ours, "gateway"));
        await Task.WhenAll(first.StartAsync(), second.StartAsync(), gateway.StartAsync());
        var phone = PhoneSteps.NewPhone(gateway.Gateway, await first.Administration.AddSubscriberAsync("ann", "phone", TestContext.Current.CancellationToken));
        var contacts = new ContactSource(seed: 3).Take(2);
        await StoreAsync(phone, contacts[0], cluster);

        var (plain, foreign, late) = (
            cluster.NewGateway("east"), cluster.NewSilo("east", SettingsOf(others, "foreign")), cluster.NewGateway("east", SettingsOf(ours, "late", TimeSpan.FromDays(-1))));
        plain.Launch();
        foreign.Launch();
        late.Launch();
        await Eventually.HoldsAsync("the silos say why nobody else comes in", () => Task.FromResult(
            Says("CN=foreign is not trusted") && Says("CN=late is not trusted") && Says("The TLS handshake failed")), cluster.ToString);
        await Eventually.HoldsAsync(
            "the gateway without a certificate says that it finds no silo",
            () => Task.FromResult(plain.Log.Contains("No silo is reachable yet")),
            plain.Log.ToString);
        Assert.False(await plain.IsReadyAsync());
        Assert.False(await foreign.IsReadyAsync());
        Assert.False(await late.IsReadyAsync());
        await StoreAsync(phone, contacts[1], cluster);

        bool Says(string text) => first.Log.Contains(text) || second.Log.Contains(text);
    }

    private static (string Name, string Value)[] SettingsOf(TestAuthority authority, string name, TimeSpan? endsIn = null)
    {
        var path = authority.Issue(name, endsIn);
        return
        [
            ("Pim__Cluster__Certificate__Path", path), ("Pim__Cluster__Certificate__KeyPath", Path.ChangeExtension(path, "key")),
            ("Pim__Cluster__Certificate__AuthorityPath", authority.RootPath),
        ];
    }

    private static async Task StoreAsync(Phone phone, SampleItem contact, ClusterProcesses cluster)
    {
        var answer = await phone.TryPutContactAsync(contact.Uid + ".vcf", contact.Text);
        Assert.True(answer is { IsSuccess: true }, $"{answer?.Status}\n{cluster}");
    }
}
