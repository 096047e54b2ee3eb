using System.Text.RegularExpressions;
using OrleansPim.Cli;
using OrleansPim.Silo.Hosting;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: whoever noted the recovery key down gets everybody back, and nobody else does. Method: a real node, <c>pim vault key</c>, a deleted data folder.</summary>
[Trait("Category", "Slow")]
public sealed partial class RecoveryKeyJourneyTests : IAsyncDisposable
{
    private readonly RunningNode _node = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Who_noted_the_key_down_brings_everybody_back_and_nobody_else_does()
    {
        await _node.InitializeAsync();
        await CommandLine.AddPhoneAsync(_node, "ann");
        var careless = await CommandLine.PipeAsync(_node, "what?\n", "vault", "key");
        var open = await CommandLine.RunAsync(_node, "vault", "status");
        using var output = new StringWriter();
        using var notebook = new Notebook(output);
        var made = await PimProgram.RunAsync(
            ["vault", "key"], new CliEnvironment(output, output, name => name == "PIM_ADMIN_URL" ? _node.Administration.ToString() : null, _node.Folder) { Input = notebook });
        var locked = await CommandLine.RunAsync(_node, "vault", "status");
        await _node.StopAsync();
        var secret = (await File.ReadAllTextAsync(Path.Combine(_node.DataPath, "record.key"), Stop)).Trim();
        Directory.Delete(_node.DataPath, recursive: true);

        Assert.Contains("Nothing was changed", careless.Error, StringComparison.Ordinal);
        Assert.Contains("pim vault key", open.Output, StringComparison.Ordinal);
        Assert.True(made == 0, output.ToString());
        Assert.Contains("locked with recovery key", locked.Output, StringComparison.Ordinal);
        var (refused, error) = await RestoreAsync();
        Assert.Equal(3, refused);
        Assert.Contains("no key was provided", error, StringComparison.Ordinal);
        Assert.False(File.Exists(Path.Combine(_node.DataPath, "restore.json")));
        (var done, error) = await RestoreAsync($"--Pim:Vault:RecoveryKeys:0={notebook.Key}");
        Assert.True(done == 0, error);
        Assert.Equal(secret, (await File.ReadAllTextAsync(Path.Combine(_node.DataPath, "record.key"), Stop)).Trim());

        // It goes on with the same key, and asks for it no more.
        await _node.InitializeAsync();
        var run = await CommandLine.RunAsync(_node, "vault", "run");
        Assert.True(run.ExitCode == 0, run.Output + run.Error);
        Assert.Contains("locked with recovery key", run.Output, StringComparison.Ordinal);
    }

    private async Task<(int ExitCode, string Error)> RestoreAsync(params string[] more)
    {
        using var error = new StringWriter();
        string[] arguments = ["--Pim:Role=restore", $"--Pim:DataPath={_node.DataPath}", $"--Pim:Vault:Path={_node.Folder}/vault", "--Logging:LogLevel:Default=None", .. more];
        return (await NodeProgram.RunAsync(arguments, TextWriter.Null, error), error.ToString());
    }

    /// <summary>Somebody who writes down what was printed, and reads it out when asked.</summary>
    private sealed partial class Notebook(StringWriter output) : TextReader
    {
        public string Key => Printed().Match(output.ToString()).Value;

        public override string ReadLine() => Key[^5..];

        [GeneratedRegex("([0-9A-Z]{5}-){7}[0-9A-Z]{5}")]
        private static partial Regex Printed();
    }
}
