using OrleansPim.Client.Administration;

namespace OrleansPim.ClusterTests.Nodes;

/// <summary>One node for the tests that neither damage nor restart it. Each test has its own subscribers.</summary>
public sealed class SharedNode : IAsyncLifetime
{
    private int _subscribers;

    // The short wait lets invitations arrive within a test.
    internal NodeProcess Node { get; } = new(("Pim__Admin__AccountsPerHour", "1000"), ("Pim__Scheduling__Wait", "00:00:01"));

    /// <inheritdoc/>
    public async ValueTask InitializeAsync() => await Node.StartAsync();

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => Node.DisposeAsync();

    /// <summary>Returns a subscriber id that no other test has.</summary>
    internal string NewId() => $"person-{Interlocked.Increment(ref _subscribers)}";

    /// <summary>Adds a subscriber with one device, under a new id.</summary>
    internal Task<SubscriberAdded> AddSubscriberAsync() => Node.Administration.AddSubscriberAsync(NewId(), "phone", TestContext.Current.CancellationToken);
}
