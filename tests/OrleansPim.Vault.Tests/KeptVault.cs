using OrleansPim.TestKit;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Intake;

namespace OrleansPim.Tests.Vault;

/// <summary>A vault that one process keeps, run after run.</summary>
internal sealed class KeptVault(VaultedSubscriber ann, VaultSample vault)
{
    private static readonly IReadOnlyDictionary<string, byte[]> NoSecrets = new Dictionary<string, byte[]>();

    private VaultWriter? _writer;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>Lets another process keep it from now on.</summary>
    public void Reopen() => _writer = null;

    /// <summary>Brings it up to date.</summary>
    public Task RunAsync() => AskAsync(async writer =>
    {
        Assert.True((await writer.RunAsync(NoSecrets, Stop)).IsComplete);
        return true;
    });

    public async Task<T> AskAsync<T>(Func<VaultWriter, Task<T>> ask)
    {
        T? answer = default;
        await ann.World.Cluster.DriveAsync(ann.World.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
        await ann.World.Cluster.DriveAsync(GrainScheduler.RunAsync(async () =>
        {
            _writer ??= await VaultWriter.OpenAsync(ann.World.Ledger.Settings, vault.Store, VaultSample.Deployment, Stop);
            answer = await ask(_writer);
        }));
        return answer!;
    }
}
