using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Subscribers;

namespace OrleansPim.Simulation.Homes;

/// <summary>A silo of <see cref="LeaseScenario"/>: the real leases, and an activation of the one subscriber.</summary>
internal sealed class LeasingSilo : IAsyncDisposable
{
    private SubscriberGrain? _grain;

    public LeasingSilo(SimulatedProcess process, SiloAddress address)
    {
        (Process, Address) = (process, address);
        Held = new HeldLeases(address, process.Clock);
        Granted = new GrantedLeases(address, process.Clock);
        Watch = new MembershipWatch(process.Clock, Held, Granted);
        View = new FixedView(address);
    }

    public static SubscriberId Subscriber => SubscriberBook.IdOf(0);

    public SimulatedProcess Process { get; }

    public SiloAddress Address { get; }

    public HeldLeases Held { get; }

    public GrantedLeases Granted { get; }

    public MembershipWatch Watch { get; }

    public IHomeView View { get; private set; }

    public SubscriberGrain Grain => _grain ??= SubscriberBook.NewGrain(Process, Subscriber, silos: Watch);

    /// <summary>Changes its view.</summary>
    public void Choose(LeasingSilo home, List<LeasingSilo> members)
    {
        View = new FixedView(home.Address);
        Held.Adopt(View, [.. members.Except([this]).Select(member => member.Address)]);
    }

    /// <summary>Ends the activation, so that the next read meets the kept head or reads a summary.</summary>
    public ValueTask DeactivateAsync() => Interlocked.Exchange(ref _grain, null)?.DisposeAsync() ?? default;

    public ValueTask DisposeAsync() => DeactivateAsync();

    private sealed class FixedView(SiloAddress home) : IHomeView
    {
        public ulong Fingerprint => (ulong)home.Endpoint.Port;

        public SiloAddress? HomeOf(string subscriber) => home;
    }
}
