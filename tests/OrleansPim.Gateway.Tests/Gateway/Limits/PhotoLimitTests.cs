using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Limits;

/// <summary>Goal: photos use up no limit of the gateway for contacts. Method: photos take all they can get, and then a contact with a portrait comes.</summary>
public sealed class PhotoLimitTests
{
    [Theory]
    [InlineData("PUT /dav/photos/ann/a.jpg", 5_000_000)]
    [InlineData("PUT /dav/photos/ann/a.jpg", 100)]
    [InlineData("PUT /api/v1/subscribers/ann/content?kind=photos&collection=&name=a.jpg&requestId=8a1f0c1e-52d5-4a0b-9d55-0d0a3c1b7e11", 5_000_000)]
    public async Task Uploads_that_fill_the_share_of_their_account_leave_it_to_contacts(string line, int length)
    {
        await using var host = await SlowClient.StartHostAsync();
        var ann = await host.NewPhoneAsync("ann");
        using var slow = SlowClient.Of(host, ann);

        Assert.Equal(429, (await slow.FloodAsync(line, "image/jpeg", length)).Refused.Status);

        Assert.Equal((201, 201), (await PutContactAsync(ann, 4_000), await PutContactAsync(ann, 1_000_000)));
    }

    [Fact]
    public async Task Photos_of_all_accounts_leave_a_part_of_every_shared_limit()
    {
        await using var host = await SlowClient.StartHostAsync();
        var (ann, limits) = (await host.NewPhoneAsync("ann"), host.Services.GetRequiredService<GatewayLimits>());

        foreach (var limit in typeof(GatewayLimits).GetProperties().Select(property => property.GetValue(limits)).OfType<SharedLimit>())
        {
            var (part, accounts) = (Math.Max(1, limit.Total / 256), 0);
            while (limit.TryReserve(LimitHolder.Of(SubscriberId.Parse($"s{accounts}"), isForPhotos: true), part) is not null)
                accounts++;
            Assert.InRange(limit.Used, limit.Total / 2, limit.Total * 3 / 4);
        }

        Assert.Equal(503, (await ann.SendAsync("PUT", ann.Photos + "a.jpg", new ByteArrayContent(new byte[20_000]))).Code);
        Assert.Equal((201, 201), (await PutContactAsync(ann, 4_000), await PutContactAsync(ann, 1_000_000)));
    }

    [Fact]
    public async Task Photo_app_that_uses_up_its_requests_leaves_the_device_those_for_contacts()
    {
        await using var host = await SlowClient.StartHostAsync(services => services.Configure<GatewayOptions>(one => one.MaximumDeviceRequestsPerHour = 100));
        var ann = await host.NewPhoneAsync("ann");
        for (var request = 0; request < 100; request++)
            await ann.GetAsync(ann.Photos + "a.jpg");

        Assert.Equal((429, 201), ((await ann.GetAsync(ann.Photos + "a.jpg")).Code, await PutContactAsync(ann, 4_000)));
    }

    private static async Task<int> PutContactAsync(Phone phone, int portrait) =>
        (await phone.PutCardAsync($"{portrait}.vcf", Samples.Card($"{portrait}", $"A\r\nPHOTO;ENCODING=b:{new string('A', portrait)}"))).Code;
}
