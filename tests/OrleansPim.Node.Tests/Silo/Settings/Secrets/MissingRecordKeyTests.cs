using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.Settings.Secrets;

/// <summary>Goal: no new record key is ever made beside regions that another one has sealed. Method: a real node whose file is gone.</summary>
[Trait("Category", "Slow")]
public sealed class MissingRecordKeyTests : IAsyncDisposable
{
    private readonly RunningNode _node = new();

    private string File => Path.Combine(_node.DataPath, "record.key");

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Node_without_its_key_says_so_and_makes_no_other()
    {
        await _node.InitializeAsync();
        await _node.StopAsync();
        var key = new RecordKey(await System.IO.File.ReadAllTextAsync(File, TestContext.Current.CancellationToken));
        System.IO.File.Delete(File);
        var vault = Path.Combine(_node.Folder, "vault");
        if (Directory.Exists(vault))
            Directory.Delete(vault, recursive: true);

        var refused = await Assert.ThrowsAsync<StartRefusedException>(_node.StartAsync);

        Assert.Equal(NodeExitCode.WrongSetting, refused.ExitCode);
        Assert.Contains($"{File} is missing. It contained integrity key (record key) {key.Id}", refused.Message, StringComparison.Ordinal);
        Assert.Contains("install -m 600 COPY", refused.Message, StringComparison.Ordinal);
        Assert.False(System.IO.File.Exists(File));
    }

    [Fact]
    public async Task Vault_that_has_the_key_gives_it_back()
    {
        await _node.InitializeAsync();
        await CommandLine.AddPhoneAsync(_node, "ann");
        Assert.Equal(0, (await CommandLine.RunAsync(_node, "vault", "run")).ExitCode);
        await _node.StopAsync();
        var before = await System.IO.File.ReadAllTextAsync(File, TestContext.Current.CancellationToken);
        System.IO.File.Delete(File);

        var refused = await Assert.ThrowsAsync<StartRefusedException>(_node.StartAsync);
        await _node.StartAsync();
        await _node.AwaitReadyAsync();

        Assert.Contains("Start again", refused.Message, StringComparison.Ordinal);
        Assert.Equal(before, await System.IO.File.ReadAllTextAsync(File, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Rotation_that_is_canceled_during_its_backup_puts_the_files_back()
    {
        using var folder = new TemporaryFolder();
        var file = new RecordKeyFile(new NodeOptions { DataPath = folder.Path });
        var key = file.Read();
        file.Keep();

        await Assert.ThrowsAsync<OperationCanceledException>(() => file.PutFirstAsync(SecretFile.NewSecret(), () => throw new OperationCanceledException()));

        Assert.Equal(key.Id, Assert.Single(file.ReadAll()).Id);
    }

    [Theory, InlineData(24), InlineData(64)]
    public void Key_that_is_wrapped_over_two_lines_is_still_one_key(int rest)
    {
        using var folder = new TemporaryFolder();
        var (file, text) = (new RecordKeyFile(new NodeOptions { DataPath = folder.Path }), $"{SecretFile.NewSecret()}\n{SecretFile.NewSecret()[..rest]}\n");
        System.IO.File.WriteAllText(file.Path, text);

        Assert.Contains(new RecordKey(text).Id, file.ReadAll().Select(key => key.Id));
    }

    [Fact]
    public void New_key_is_in_no_file_before_it_is_kept()
    {
        using var folder = new TemporaryFolder();
        var file = new RecordKeyFile(new NodeOptions { DataPath = folder.Path });

        var key = file.Read();
        Assert.True(file.IsMissing);
        Assert.Empty(Directory.GetFiles(folder.Path));
        file.Keep();

        Assert.False(file.IsMissing);
        Assert.Equal(key.Id, new RecordKeyFile(new NodeOptions { DataPath = folder.Path }).Read().Id);
    }
}
