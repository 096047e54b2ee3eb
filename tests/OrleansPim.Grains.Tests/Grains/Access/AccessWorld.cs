using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.State;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;

namespace OrleansPim.Tests.Grains.Access;

/// <summary>One activation of a subscriber, with the ways into the account.</summary>
internal sealed class AccessWorld
{
    public AccessWorld(SimulatedCluster cluster)
    {
        Subscriber = new SubscriberWorld(cluster);
        var profile = new ProfileChanges(Subscriber.Ledger, Subscriber.Changes);
        Access = new AccountAccess(Subscriber.Ledger, Subscriber.Changes, new DeviceLogins(cluster.Time), profile.FollowAsync);
    }

    public static DeviceId First => SubscriberWorld.Device;

    public SubscriberWorld Subscriber { get; }

    public AccountAccess Access { get; }

    public static async Task<AccessWorld> ProvisionAsync(SimulatedCluster cluster)
    {
        var world = new AccessWorld(cluster);
        await world.Subscriber.ProvisionAsync();
        return world;
    }

    public RequestId NewRequest() => new(Subscriber.Cluster.Ids.NextId());

    public Task<SubscriberState> StateAsync() => Subscriber.InspectAsync();

    public Task<AccessInfo> InfoAsync() => Access.GetAsync(Subscriber.Announced, CancellationToken.None);

    public async Task<DeviceInfo> DeviceAsync(DeviceId id) => (await InfoAsync()).Devices.Single(device => device.Id == id);

    public Task<LinkResult> AskAsync(LinkRequest request) => Access.MakeLinkAsync(Subscriber.Announced, request, CancellationToken.None);

    public async Task<string> LinkAsync(LinkRequest? request = null) => (await AskAsync(request ?? new LinkRequest(LinkPurpose.Phone, First))).Link!.Secret;

    public async Task<DeviceCredential?> RedeemAsync(string secret, RequestId? attempt = null) =>
        (await Access.RedeemAsync(Subscriber.Announced, secret, attempt ?? NewRequest(), CancellationToken.None)).Credential;

    public async Task<DeviceCredential> AddAsync(LinkRequest? request = null) => (await RedeemAsync(await LinkAsync(request)))!;

    public Task<IReadOnlyList<string>> CodesAsync(DeviceId by, RequestId? attempt = null) =>
        Access.MakeRecoveryCodesAsync(Subscriber.Announced, by, attempt ?? NewRequest(), CancellationToken.None);
}
