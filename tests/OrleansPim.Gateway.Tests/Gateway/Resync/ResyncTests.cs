using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.Resync;

/// <summary>Goal: a resync repairs every kind of device, and costs no edit. Method: a whole gateway, and devices whose copies are damaged at random.</summary>
[Collection(nameof(GatewayTests))]
public sealed class ResyncTests(GatewayHost host)
{
    private const string Own = "own.ics";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData(1), InlineData(2), InlineData(3), InlineData(4)]
    public async Task Devices_of_the_owner_and_of_a_recipient_are_repaired_and_keep_their_edits(int seed)
    {
        var (random, family) = (new Random(seed), await Family.NewAsync(host));
        var expected = new Dictionary<string, string> { ["a.ics"] = Samples.Event("a") };
        var devices = Enum.GetValues<SyncStyle>().SelectMany(style => (CachingDevice[])
            [new(family.Owner, family.Own, style, random.Next(1, 5)), new(family.Other, family.Link, style, random.Next(1, 5))]).ToList();
        foreach (var number in Enumerable.Range(0, 12))
            await PutAsync($"e{number}", "first");
        await family.PutAsync("own");
        await DeleteAsync(Own);
        await SyncAllAsync();
        var keepers = devices.FindAll(device => device.Style != SyncStyle.Listing);
        keepers.ForEach(device => device.Copy[Own] = ("\"own\"", "only here"));

        // The second round edits under the stamps of the first.
        for (var round = 0; round < 2; round++)
        {
            foreach (var (index, device) in devices.Index())
                Damage(device, random, except: $"e{index}.ics");
            await DeleteAsync($"e{6 + round}.ics");
            await PutAsync("e11", $"before {round}");
            await family.Ledger.Access.ResyncDevicesAsync(ResyncTags.Renew, Stop);
            if (seed % 2 == 0)
                await DeleteAsync($"e{8 + round}.ics");
            foreach (var (index, device) in devices.Index().Where(_ => seed > 1))
                await device.EditAsync($"e{index}.ics", expected[$"e{index}.ics"] = Samples.Event($"e{index}", more: $"COMMENT:edit {round}\r\n"));

            await SyncAllAsync();

            Assert.All(devices, device =>
                Assert.Equal(expected, device.Copy.Where(item => item.Key != Own).ToDictionary(item => item.Key, item => item.Value.Body)));
            Assert.All(keepers, device => Assert.Equal("only here", device.Copy[Own].Body));
        }

        async Task PutAsync(string uid, string note)
        {
            await family.PutAsync(uid, $"COMMENT:{note}\r\n");
            expected[$"{uid}.ics"] = Samples.Event(uid, more: $"COMMENT:{note}\r\n");
        }

        async Task DeleteAsync(string name)
        {
            (await family.Owner.SendAsync("DELETE", family.Own + name)).EnsureSuccess();
            expected.Remove(name);
        }

        Task SyncAllAsync() => Task.WhenAll(devices.Select(device => device.SyncAsync()));
    }

    [Fact]
    public async Task Device_does_not_download_its_own_upload()
    {
        var family = await Family.NewAsync(host);
        await family.Ledger.Access.ResyncDevicesAsync(ResyncTags.Renew, Stop);
        foreach (var style in Enum.GetValues<SyncStyle>())
        {
            var device = new CachingDevice(family.Other, family.Link, style, limit: 10);
            await device.SyncAsync();

            await device.EditAsync("a.ics", Samples.Event("a", more: $"COMMENT:{style}\r\n"));
            await device.SyncAsync();

            Assert.Equal(1, device.Downloads);
        }
    }

    [Fact]
    public async Task Old_tag_still_protects_an_item_but_validates_no_copy()
    {
        var phone = await host.NewPhoneAsync();
        var path = phone.Contacts + "a.vcf";
        var stale = (await phone.PutCardAsync("a.vcf", Samples.Card("a", "Old"))).ETag!;
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        await ResyncAsync(phone, ResyncTags.Renew);
        var old = await phone.GetAsync(path);

        await ResyncAsync(phone, ResyncTags.Renew);

        var current = (await phone.GetAsync(path)).ETag!;
        Assert.Equal(304, (await phone.GetAsync(path, ("If-None-Match", current))).Code);
        Assert.Equal(206, (await phone.GetAsync(path, ("Range", "bytes=0-1"), ("If-Range", current))).Code);
        Assert.Equal(200, (await phone.GetAsync(path, ("If-None-Match", old.ETag!))).Code);
        Assert.Equal(200, (await phone.GetAsync(path, ("If-Modified-Since", old.Headers["Last-Modified"]))).Code);
        Assert.Equal(200, (await phone.GetAsync(path, ("Range", "bytes=0-1"), ("If-Range", old.ETag!))).Code);
        Assert.Equal(200, (await phone.GetAsync(path, ("Range", "bytes=0-1"), ("If-Range", old.Headers["Last-Modified"]))).Code);
        Assert.Equal(412, (await phone.PutCardAsync("a.vcf", Samples.Card("a", "Lost"), ("If-Match", stale[..33] + current[33..]))).Code);
        Assert.Equal(412, (await phone.PutCardAsync("a.vcf", Samples.Card("a", "Lost"), ("If-None-Match", old.ETag!))).Code);
        Assert.Equal(204, (await phone.PutCardAsync("a.vcf", Samples.Card("a"), ("If-Match", $"{stale}, {old.ETag}"))).Code);
        Assert.Equal(204, (await phone.PutCardAsync("a.vcf", Samples.Card("a"), ("If", $"([{old.ETag}])"))).Code);
        Assert.Equal(201, (await phone.SendAsync("MOVE", path, (string?)null, ("Destination", phone.Contacts + "b.vcf"), ("If-Match", old.ETag!))).Code);
        Assert.Equal(204, (await phone.SendAsync("DELETE", phone.Contacts + "b.vcf", (string?)null, ("If-Match", old.ETag!))).Code);
    }

    [Fact]
    public async Task Photos_are_listed_again_but_keep_their_tags_unless_requested()
    {
        var phone = await host.NewPhoneAsync();
        var path = phone.Photos + "a.jpg";
        var plain = (await phone.SendAsync("PUT", path, "picture", ("Content-Type", "image/jpeg"))).ETag;
        var token = (await phone.SyncAsync(phone.Photos, string.Empty)).SyncToken;

        await ResyncAsync(phone, ResyncTags.Renew);
        Assert.Equal([path], (await phone.SyncAsync(phone.Photos, token)).Hrefs);
        Assert.Equal(plain, (await phone.GetAsync(path)).ETag);

        await ResyncAsync(phone, ResyncTags.RenewWithPhotos);
        Assert.NotEqual(plain, (await phone.GetAsync(path)).ETag);

        await ResyncAsync(phone, ResyncTags.Plain);
        Assert.Equal(plain, (await phone.GetAsync(path)).ETag);
    }

    [Fact]
    public async Task Reader_is_repaired_without_learning_the_names_of_private_events()
    {
        var family = await Family.NewAsync(host, "read");
        await family.PutAsync("b");
        await family.PutAsync("secret", "CLASS:PRIVATE\r\n");
        var token = (await family.Other.SyncAsync(family.Link, string.Empty)).SyncToken;
        var before = await family.Other.PropfindAsync(family.Link, 1, "<getetag/>");
        var device = new CachingDevice(family.Other, family.Link, SyncStyle.SyncCollection, limit: 1);
        await device.SyncAsync();
        var names = device.Copy.Keys.Order().ToList();
        device.Copy.Clear();

        await family.Ledger.Access.ResyncDevicesAsync(ResyncTags.Renew, Stop);
        await device.SyncAsync();

        Assert.Equal(names, device.Copy.Keys.Order());
        Assert.Equal(before.Hrefs.Skip(1), (await family.Other.SyncAsync(family.Link, token)).Hrefs);
    }

    [Fact]
    public async Task Token_of_an_earlier_view_is_refused_as_before()
    {
        var family = await Family.NewAsync(host);
        await family.PutAsync("b");
        var token = (await family.Other.SyncAsync(family.Link, string.Empty)).SyncToken;
        await family.Ledger.Access.ResyncDevicesAsync(ResyncTags.Renew, Stop);

        (await family.GiveAsync("read")).EnsureSuccess();

        Assert.Equal(403, (await family.Other.SyncAsync(family.Link, token, "<limit><nresults>1</nresults></limit>")).Code);
    }

    [Fact]
    public async Task Event_stream_reports_every_collection()
    {
        var subscriber = host.Client.Operator.Subscriber((await host.NewPhoneAsync()).Subscriber);
        var grain = host.Services.GetRequiredService<IGrainFactory>().GetGrain<ISubscriberGrain>(subscriber.Id.Value);
        var before = await grain.WaitForChangeAsync(new DeviceId("phone"), -1, 0, Stop);

        await subscriber.Access.ResyncDevicesAsync(ResyncTags.Renew, Stop);

        var after = await grain.WaitForChangeAsync(new DeviceId("phone"), before.Sequence, before.Hints, Stop);
        Assert.Equal(before.Collections.Keys, after.ChangedSince(before));
    }

    private static void Damage(CachingDevice device, Random random, string except)
    {
        foreach (var (name, item) in device.Copy.Where(item => item.Key != Own && item.Key != except).ToList())
        {
            device.Copy[name] = (item.Tag, "garbled");
            if (random.Next(2) == 0)
                device.Copy.Remove(name);
        }
    }

    private Task<long> ResyncAsync(Phone phone, ResyncTags tags) => host.Client.Operator.Subscriber(phone.Subscriber).Access.ResyncDevicesAsync(tags, Stop);
}
