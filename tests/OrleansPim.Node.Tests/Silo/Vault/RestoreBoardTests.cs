using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Clustering.Documents;
using OrleansPim.Silo.Vault;
using OrleansPim.Tests.Replication.Recovery;
using OrleansPim.Vault.Restoring;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: the processes of a restore share what they skipped. Method: a new board for each process, on simulated regions.</summary>
public sealed class RestoreBoardTests
{
    private readonly RecoveryTrial _trial = new();

    [Fact]
    public async Task A_process_that_resumes_reports_the_packs_that_earlier_processes_skipped()
    {
        var process = await _trial.FormAsync();
        Assert.Null((await ChangeAsync(process, state => state.Begin(RestorePhase.Current, _trial.Cluster.Time.GetUtcNow()))).SkippedPacks);
        await ChangeAsync(process, state => state.Skip(["b.pack"]));
        await ChangeAsync(process, state => state.Skip(["a.pack"]));

        var resumed = await ChangeAsync(process, state => state);

        Assert.Equal(["a.pack", "b.pack"], resumed.SkippedPacks);
        Assert.Equal(2, new VaultAudit(null, [], []).With(resumed).Gaps.Count);
    }

    private Task<RestoreState> ChangeAsync(RecoveryTrial.Process process, Func<RestoreState, RestoreState> change)
    {
        var cluster = _trial.Cluster;
        var documents = new DocumentPool(process.Regions, cluster.Ids, cluster.Time, cluster.Options, NullLogger<DocumentPool>.Instance);
        var board = new RestoreBoard(documents, process.Recoverer, new RestoreAttempt(Guid.Empty, cluster.Time.GetUtcNow()), new RestoreShard(0, 1));
        return cluster.DriveAsync(board.ChangeAsync(change, TestContext.Current.CancellationToken));
    }
}
