using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Scheduling;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Scheduling;

/// <summary>Goal: an unconfirmed address identifies a subscriber only if an operator set it. Method: sequences of profile edits.</summary>
public sealed class AddressProofTests
{
    private static CancellationToken Stop => CancellationToken.None;

    /// <summary>A step is an author and what it sets: an address, the name, or nothing. The first address is <c>old</c>, as 0.4.0 stored it.</summary>
    [Theory]
    [InlineData("", false)]
    [InlineData("staff:name", false)]
    [InlineData("phone:nothing", false)]
    [InlineData("staff:nothing", true)]
    [InlineData("staff:a", true)]
    [InlineData("staff:a phone:name staff:name", true)]
    [InlineData("staff:a phone:b", false)]
    [InlineData("staff:a phone:b phone:a", false)]
    [InlineData("phone:a staff:name", false)]
    [InlineData("phone:a staff:name staff:nothing", false)]
    [InlineData("phone:a staff:b", true)]
    [InlineData("phone:a staff:b staff:a", false)]
    [InlineData("staff:a staff:old", false)]
    [InlineData("staff:nothing staff:a phone:name staff:b staff:old", true)]
    [InlineData("staff:nothing staff:a phone:old", false)]
    public void Only_an_operator_provisions_an_address(string steps, bool isProvisioned)
    {
        var world = new StateWorld(seed: 1);
        var record = AccountRecord.Copy(world.State);
        record.Profile = new StoredProfile { Email = "old@pim.example" };
        world.Take(AccountRecord.ToEntry(record));

        foreach (var step in steps.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(step => step.Split(':')))
        {
            var (id, present) = (new RequestId(world.Ids.NextId()), StoredProfiles.Of(world.State));
            var edited = step[1] switch
            {
                "nothing" => present,
                "name" => present with { Name = $"{present.Name}x" },
                var address => present with { Email = $"{address}@pim.example" },
            };
            world.Take(ProfileDecider.Decide(world.State, id, step[0] == "staff" ? DeviceId.Administration : StateWorld.Device, edited), id);
        }

        Assert.Equal(isProvisioned ? AddressProof.Provisioned : AddressProof.None, OwnAddress.ProofOf(world.State));
    }

    [Theory, InlineData(false), InlineData(true)]
    public Task Provisioning_proves_the_address_until_a_device_changes_it(bool isOfList) => GrainScheduler.RunAsync(async () =>
    {
        var (world, profile) = (new SchedulingWorld(), new SubscriberProfile { Email = "ann@pim.example" });
        var request = new ProvisionRequest { RequestId = world.NewId(), Device = SchedulingWorld.Phone, Profile = profile };

        await world["ann"].ProvisionAsync(isOfList ? request with { Run = 1, LinkLifetime = TimeSpan.FromDays(1) } : request, Stop);

        Assert.Equal(AddressProof.Provisioned, (await world.Activate("ann").GetSchedulingAsync(Stop)).Proof);
        await world["ann"].SetProfileAsync(world.NewId(), SchedulingWorld.Phone, profile with { Email = "boss@pim.example" }, Stop);
        Assert.Equal(DeliveryStatus.UnknownRecipient, await world["ann"].ReceiveAsync(
            world.NewMessage("bob", "boss", "REQUEST", SchedulingWorld.Event("bob", ["boss"])), Stop));
    });
}
