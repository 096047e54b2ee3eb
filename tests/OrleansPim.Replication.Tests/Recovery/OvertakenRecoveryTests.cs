using OrleansPim.Replication.Seals;
using OrleansPim.Tests.Replication.Encryption;

namespace OrleansPim.Tests.Replication.Recovery;

/// <summary>Goal: a forced recovery that was paused leaves a finished one alone. Method: a pause after each of its first requests.</summary>
public sealed class OvertakenRecoveryTests
{
    [Fact]
    public void Paused_recovery_does_not_end_the_incarnations_of_one_that_has_finished_meanwhile() => Assert.All(Enumerable.Range(1, 24), sends =>
    {
        var world = new EncryptedWorld();
        world.Start(new RecordSeals([EncryptedWorld.First])).Gate.Kill();
        world.Cluster.Wipe(1);
        world.Cluster.Wipe(2);
        var paused = world.StartIdle(new RecordSeals([EncryptedWorld.First]));
        paused.Gate.StopAfter(sends, paused.Gate.Freeze);
        var late = world.Run(() => Task.FromResult(world.RecoverAsync(paused)));
        world.Await(() => paused.Gate.IsFrozen);
        var silo = world.Start(new RecordSeals([EncryptedWorld.First]));
        Assert.Null(world.Recover(silo));
        var recovery = silo.Regions.Recovery!.Id;

        world.Run(() =>
        {
            paused.Gate.Wake();
            return (Task)late;
        });
        world.Pass(3);

        Assert.Equal(recovery, silo.Regions.Recovery?.Id);
        world.AssertServes(silo);
    });
}
