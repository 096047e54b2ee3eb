using OrleansPim.Client;
using OrleansPim.Client.Testing;

namespace OrleansPim.Tests.Client.Testing;

/// <inheritdoc/>
public sealed class InMemoryConductTests : SubscriberConduct, IAsyncDisposable
{
    private readonly InMemoryPim _pim = new();

    /// <inheritdoc/>
    protected override PimClient Client => _pim.Client;

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _pim.DisposeAsync();
}
