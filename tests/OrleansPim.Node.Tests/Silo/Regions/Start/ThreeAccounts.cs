using OrleansPim.TestKit.Azurite;

namespace OrleansPim.Tests.Silo.Regions.Start;

/// <summary>Three accounts of Azure Blob Storage; none where Azurite is missing.</summary>
public sealed class ThreeAccounts : IAsyncLifetime
{
    private readonly List<AzuriteProcess> _accounts = [];

    /// <summary>The accounts.</summary>
    internal IReadOnlyList<AzuriteProcess> All => _accounts;

    public async ValueTask InitializeAsync()
    {
        while (AzuriteProgram.Path is not null && _accounts.Count < 3)
            _accounts.Add(await AzuriteProcess.StartNewAsync(CancellationToken.None));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var account in _accounts)
            await account.DisposeAsync();
    }
}
