using System.Diagnostics;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.Tests.Vault.Folders;

/// <summary>
/// Goal: backup, restore, pruning and unpack.py give the same result as on a clean folder, or name the cause and lose nothing.
/// Method: all four run on each of the <see cref="FolderCases"/>, and again after the cause is removed.
/// </summary>
[Trait("Category", "Slow")]
public sealed class OrdinaryFolderTests
{
    private const string InSandbox = "PIM_TEST_FOLDER_SANDBOX";

    public static TheoryData<string> Cases => [.. FolderCases.All.Where(row => !row.NeedsSandbox).Select(row => row.Name)];

    [Theory, MemberData(nameof(Cases))]
    public Task All_four_programs_give_the_clean_result_or_name_the_cause(string name) => CheckAsync(FolderCases.All.Single(row => row.Name == name));

    /// <summary>
    /// The test runs itself in a process that may mount disks, but is bound by file permissions. Root and ordinary users thus run the same cases.
    /// </summary>
    [Fact]
    public async Task So_they_do_without_permission_space_or_file_handles()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has mount namespaces.");
        if (Environment.GetEnvironmentVariable(InSandbox) is not null)
        {
            await Assert.AllAsync(FolderCases.All.Where(row => row.NeedsSandbox), CheckAsync);
            return;
        }

        var type = typeof(OrdinaryFolderTests);
        string[] arguments =
        [
            .. Environment.IsPrivilegedProcess ? [] : (string[])["--map-root-user"], "--mount",
            "setpriv", "--bounding-set=-dac_override,-dac_read_search", "--inh-caps=-all",
            "dotnet", type.Assembly.Location, "-method", $"{type.FullName}.{nameof(So_they_do_without_permission_space_or_file_handles)}",
        ];
        var (exitCode, output) = await ShortProgram.RunAsync(
            new ProcessStartInfo("unshare", arguments) { RedirectStandardOutput = true, Environment = { [InSandbox] = "1" } },
            TestContext.Current.CancellationToken);

        Assert.True(exitCode == 0, output);
        Assert.Contains("Total: 1, Errors: 0, Failed: 0, Skipped: 0", output, StringComparison.Ordinal);
    }

    [Theory, InlineData("secrets/"), InlineData("orders/0000000001-")]
    public async Task A_restore_names_an_empty_file_outside_the_packs_and_finishes_with_gaps(string place)
    {
        using var site = await FolderSite.CreateAsync(isLocked: false);
        var name = $"{place}{new string('0', 64)}.json";
        site.AddForeign(site.In(name), []);

        var (exitCode, text) = await site.RestoreAsync();

        Assert.True(exitCode == 8, text);
        Assert.Contains($"damaged: {name}", text, StringComparison.Ordinal);
        Assert.Contains("1 subscriber restored", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_newest_pack_is_missed_if_a_synchroniser_has_renamed_it()
    {
        using var site = await FolderSite.CreateAsync(isLocked: false);
        File.Move(site.Packs[^1], site.Packs[^1].Replace(".pack", " (conflicted copy).pack", StringComparison.Ordinal));

        Outcome[] outcomes = [await site.UnpackAsync(), await site.RestoreAsync()];

        Assert.Equal([1, 8], outcomes.Select(outcome => outcome.ExitCode));
        Assert.All(outcomes, outcome => Assert.Contains("(conflicted copy).pack may be a renamed copy", outcome.Text, StringComparison.Ordinal));
    }

    private static async Task CheckAsync(FolderCase row)
    {
        using var site = await FolderSite.CreateAsync(row.IsLocked);
        var packs = site.Packs;
        Outcome restore;
        using (row.Arrange(site))
        {
            Expect("unpack.py", row.Unpack, await site.UnpackAsync());
            Expect("restore", row.Restore, restore = await site.RestoreAsync());
            Expect("backup", row.Backup, await site.BackUpAsync("third"));
            var pruning = await site.PruneAsync();
            Expect("pruning", row.Pruning, pruning);
            Assert.Contains(row.PruningNote, pruning.Text, StringComparison.Ordinal);
            row.Check(site);
        }

        Assert.True(row.Pruning is null || packs.All(site.Packs.Contains), $"{row.Name}: a pruning that failed has deleted a pack.");
        if (restore.ExitCode == 1)
            Expect("repeated restore", cause: null, await site.RestoreAsync());
        Expect("next backup", cause: null, await site.BackUpAsync("fourth"));
        if (row.Pruning is not null)
            Expect("repeated pruning", cause: null, await site.PruneAsync());
        Assert.DoesNotContain(packs[0], site.Packs);
        Expect("last unpack.py", cause: null, await site.UnpackAsync());
        Assert.All(site.ForeignFiles, path => Assert.True(Path.Exists(path), $"{row.Name}: {path} was deleted."));

        void Expect(string program, string? cause, Outcome outcome)
        {
            var seen = $"{row.Name}, {program}: exit code {outcome.ExitCode}: {outcome.Text}";
            Assert.True(cause is null ? outcome.ExitCode == 0 : outcome.ExitCode != 0 && outcome.Text.Contains(cause, StringComparison.Ordinal), seen);
            Assert.DoesNotMatch(@"Traceback|truncated|(?i)move (it|th\w+ vault) away|delete the (damaged|file)", seen);
        }
    }
}
