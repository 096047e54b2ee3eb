using System.Text.Json.Nodes;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.ClusterTests.Replicas;

namespace OrleansPim.ClusterTests.Vault;

/// <summary>Goal: the shards of a full restore can start and end in any order. Method: processes with their own data folders.</summary>
[Trait("Category", "Slow")]
public sealed class ShardFolderTests : IAsyncLifetime
{
    private readonly NodeProcess _node = new();
    private readonly TemporaryFolder _folders = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _node.Set("Pim__Vault__Path", Path.Combine(_folders.Path, "vault"));
        await _node.StartAsync();
        await _node.Administration.AddSubscriberAsync("ann", "phone", Stop);
        await _node.Administration.AddSubscriberAsync("bob", "phone", Stop);
        Assert.Null((await _node.Administration.RunVaultAsync(Stop)).Error);
        await _node.KillAsync();
        Directory.Delete(_node.DataFolder, recursive: true);
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _folders.Dispose();
    }

    /// <summary>A node that refuses to start on such a folder advises the command without a shard.</summary>
    [Fact]
    public async Task Folder_of_a_shard_that_was_neither_first_nor_last_is_completed_by_the_plain_command()
    {
        await RestoreAsync("0/3", FolderOf("first"));
        await RestoreAsync("1/3", _node.DataFolder);
        await RestoreAsync("2/3", FolderOf("last"));

        await RestoreAsync(shard: "", _node.DataFolder);

        await AssertRestoredAsync();
    }

    /// <summary>The id of each subscriber's new epoch is derived from the restore's id, and an epoch must never be reused.</summary>
    [Fact]
    public async Task Folder_that_a_shard_left_behind_does_not_give_its_id_to_the_next_restore()
    {
        var folder = FolderOf("shard");
        await RestoreAsync("0/2", folder);
        var first = ReadNote(folder);
        Directory.Delete(_node.DataFolder, recursive: true);

        await RestoreAsync("0/2", folder);

        var second = ReadNote(folder);
        Assert.NotEqual(first.Id, second.Id);
        Assert.True(second.StartedAt > first.StartedAt);
    }

    /// <summary>A shard finds the regions like this while another one creates them, or after the other one was killed.</summary>
    [Fact]
    public async Task Shard_that_finds_only_the_first_marker_still_requires_record_authentication()
    {
        await RestoreAsync("0/2", FolderOf("killed"));
        RegionEdit.Run(_node.RegionFolder("alpha"), "DELETE FROM blobs WHERE key <> 'marker'");
        foreach (var region in NodeProcess.RegionNames.Skip(1))
            Directory.Delete(_node.RegionFolder(region), recursive: true);

        await RestoreAsync("0/2", FolderOf("other"));
        await RestoreAsync("1/2", _node.DataFolder);

        await AssertRestoredAsync();
    }

    private static (Guid Id, DateTimeOffset StartedAt) ReadNote(string folder)
    {
        var note = JsonNode.Parse(File.ReadAllText(Path.Combine(folder, "restore.json")))!;
        return (note["id"]!.GetValue<Guid>(), note["startedAt"]!.GetValue<DateTimeOffset>());
    }

    private string FolderOf(string name) => Path.Combine(_folders.Path, name);

    private async Task RestoreAsync(string shard, string folder)
    {
        var variables = new Dictionary<string, string>(_node.Environment)
        {
            ["Pim__Role"] = "restore",
            ["Pim__Restore__Shard"] = shard,
            ["Pim__DataPath"] = folder,
        };
        foreach (var (index, region) in NodeProcess.RegionNames.Index())
            variables[$"Pim__Regions__{index}__Path"] = _node.RegionFolder(region);
        (await ExternalProgram.Dotnet.RunAsync(_folders.Path, variables, Path.Combine(AppContext.BaseDirectory, "OrleansPim.Silo.dll"))).Succeeded();
    }

    private async Task AssertRestoredAsync()
    {
        await _node.StartAsync();
        Assert.Equal(["ann", "bob"], (await _node.Administration.ListSubscribersAsync(after: null, limit: 10, Stop)).Subscribers);
        var regions = await _node.Administration.GetRegionsAsync(Stop);
        Assert.Null(regions.RecoveringSince);
        Assert.Equal(SealReport.Sealed, regions.Seals?.Stage);
    }
}
