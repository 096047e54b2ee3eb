using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Bases;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Tests.Vault.Packs;

/// <summary>Goal: the vault stores no state that reads back as another one. Method: a state whose records have a device that the state lacks.</summary>
public sealed class StateReadBackTests : IDisposable
{
    private readonly VaultSample _vault = new();

    public void Dispose() => _vault.Dispose();

    [Theory, InlineData("pack"), InlineData("base")]
    public Task A_state_that_reads_back_as_another_is_refused(string place) => GrainScheduler.RunAsync(async () =>
    {
        var ann = new VaultedSubscriber(new SimulatedCluster(3, seed: 73), _vault.Store);
        await ann.World.ProvisionAsync();
        await ann.KeepAsync();
        var (state, history, keys) = (await ann.ReadAsync(), await _vault.ReadHistoryAsync(), await _vault.OpenKeysAsync());
        var device = state.ToRecords().Single(record => StateRecord.Parser.ParseFrom(record.Span).Device is not null);
        await WriteAsync(state);

        await Assert.ThrowsAsync<CorruptReplicasException>(() => WriteAsync(state with { Devices = state.Devices.Clear(), UnknownRecords = [device] }));

        Task WriteAsync(SubscriberState written) => place == "pack"
            ? Task.FromResult(PackWriter.RecordsOf(written))
            : BaseImage.WriteAsync(history, new LedgerMemory<SubscriberState>(written, history.Tip), default, keys, TestContext.Current.CancellationToken);
    });
}
