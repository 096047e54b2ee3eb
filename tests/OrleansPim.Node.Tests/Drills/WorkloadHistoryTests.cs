using OrleansPim.Drills.Checks;
using OrleansPim.Drills.Workload;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Drills;

/// <summary>Goal: a drill that loses everything tells what had to come back from what may be missing. Method: one contact, written before and after the last run of a vault.</summary>
public sealed class WorkloadHistoryTests : IDisposable
{
    private static readonly Guid[] Writes = [new(1, 0, 0, new byte[8]), new(2, 0, 0, new byte[8]), new(3, 0, 0, new byte[8])];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("pim-history-");
    private readonly TestClock _time = new();

    /// <summary>The last run was 5 s before the loss: the first two writes are older, the third is not.</summary>
    [Theory, InlineData(3, 0), InlineData(2, 0), InlineData(1, 1), InlineData(0, 2)]
    public async Task What_was_acknowledged_before_the_last_run_has_to_be_there(int comesBack, int lost)
    {
        await using var history = new WorkloadHistory(Path.Combine(_folder.FullName, "history"), _time);
        for (var version = 1; version <= 3; version++)
        {
            if (version == 3)
                _time.Advance(TimeSpan.FromSeconds(10));
            Write(history, version);
            Read(history, version);
            _time.Advance(TimeSpan.FromSeconds(1));
            history.Tick();
        }

        var (faults, mayBeLost) = history.BeginAnew(TimeSpan.FromSeconds(5));

        Assert.Empty(faults);
        Assert.Equal(1, mayBeLost);
        var operations = history.Operations[("ann", "bob")];
        Assert.Equal(lost, LossChecker.FindLost(operations, comesBack, comesBack == 0 ? Guid.Empty : Writes[comesBack - 1]).Count);
        Read(history, comesBack);
        Assert.Equal(lost == 0, HistoryChecker.FindFault(operations) is null);
    }

    [Fact]
    public async Task What_was_wrong_before_the_loss_is_told()
    {
        await using var history = new WorkloadHistory(Path.Combine(_folder.FullName, "history"), _time);
        Write(history, 1);
        Write(history, 2);
        Read(history, 1);

        var (faults, _) = history.BeginAnew(TimeSpan.FromSeconds(5));

        Assert.Contains("An older value was observed after a newer one", Assert.Single(faults), StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static void Write(WorkloadHistory history, int version) => End(history, history.Begin("ann", "bob", new Operation
    {
        Kind = OperationKind.Write,
        InvokedAt = history.Tick(),
        Version = version,
        WriteId = Writes[version - 1],
        Parent = version == 1 ? Guid.Empty : Writes[version - 2],
    }));

    private static void Read(WorkloadHistory history, int version) => End(history, history.Begin("ann", "bob", new Operation
    {
        Kind = OperationKind.Read,
        InvokedAt = history.Tick(),
        Version = version,
        WriteId = version == 0 ? Guid.Empty : Writes[version - 1],
    }));

    private static void End(WorkloadHistory history, Operation operation) => (operation.ReturnedAt, operation.Outcome) = (history.Tick(), OperationOutcome.Done);
}
