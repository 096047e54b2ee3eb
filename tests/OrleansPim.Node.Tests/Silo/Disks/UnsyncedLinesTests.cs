using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault;
using OrleansPim.Vault.Restoring;

namespace OrleansPim.Tests.Silo.Disks;

/// <summary>Goal: a line counts only if it is whole and synced. Method: real files, and <c>/dev/null</c>, which takes writes and fails every fsync.</summary>
public sealed class UnsyncedLinesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private NodeOptions Options => new() { DataPath = _folder.Path };

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Audit_entry_that_cannot_be_synced_is_an_error_that_names_the_file()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The test needs Linux's /dev/null.");
        var path = File.CreateSymbolicLink(NodeFiles.WaitingOrders(_folder.Path)!, "/dev/null").FullName;
        var entry = new AuditRecord(Guid.CreateVersion7(), default, "ann", OperatorRole.Owner, "add bob", "POST /", Why: null, For: []);

        var failure = Assert.ThrowsAny<IOException>(() => new WaitingOrders(path).Add(entry));

        Assert.Equal($"{path} could not be synced to disk: Invalid argument.", failure.Message);
    }

    [Fact]
    public void Half_a_line_from_a_crash_does_not_swallow_the_next_locked_out_account()
    {
        File.WriteAllText(NodeFiles.RestoredAccess(Options), "LockedOut\tann\tno device\nLockedOut\tb");
        var report = new AccessReport(Options);

        report.Add([new AccessEffect(AccessEffectKind.LockedOut, "bob", "no device")]);
        report.Finish();

        Assert.Equal(["ann", "bob"], File.ReadAllLines(NodeFiles.LockedOut(Options)));
    }
}
