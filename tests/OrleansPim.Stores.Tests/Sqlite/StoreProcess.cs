using System.Diagnostics;
using System.IO.Pipes;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite;

namespace OrleansPim.Tests.Stores.Sqlite;

/// <summary>A process that does with a store what it is told, one line after the other.</summary>
internal sealed class StoreProcess : IAsyncDisposable
{
    private const string PipeVariable = "PIM_TEST_COMMANDS";
    private const string FolderVariable = "PIM_TEST_FOLDER";

    private readonly NamedPipeServerStream _pipe;
    private readonly Process _process;
    private readonly StreamReader _answers;
    private readonly StreamWriter _commands;

    private StoreProcess(NamedPipeServerStream pipe, Process process)
    {
        _pipe = pipe;
        _process = process;
        _answers = new StreamReader(pipe, leaveOpen: true);
        _commands = new StreamWriter(pipe, leaveOpen: true) { AutoFlush = true };
    }

    /// <summary>Whether this is such a process itself.</summary>
    public static bool IsThis => Environment.GetEnvironmentVariable(PipeVariable) is not null;

    /// <summary>Starts this test program as such a process.</summary>
    /// <param name="settings">More of its environment.</param>
    /// <param name="folder">Where the store is.</param>
    /// <param name="test">The test that calls <see cref="ObeyAsync"/>.</param>
    /// <param name="stop">Stops the wait.</param>
    public static async Task<StoreProcess> StartAsync(IEnumerable<(string Name, string Value)> settings, string folder, string test, CancellationToken stop)
    {
        var name = $"pim-{Guid.NewGuid():N}";
        var pipe = new NamedPipeServerStream(name, PipeDirection.InOut, 1, PipeTransmissionMode.Byte, PipeOptions.Asynchronous);
        var start = new ProcessStartInfo("dotnet", [typeof(StoreProcess).Assembly.Location, "-method", test]) { RedirectStandardOutput = true };
        start.Environment[PipeVariable] = name;
        start.Environment[FolderVariable] = folder;
        foreach (var (variable, value) in settings)
            start.Environment[variable] = value;
        var process = Process.Start(start)!;
        var ended = process.StandardOutput.ReadToEndAsync(stop);
        var connected = pipe.WaitForConnectionAsync(stop);
        if (await Task.WhenAny(connected, ended) == ended)
            Assert.Fail($"The process ended before it connected: {await ended}");
        await connected;
        return new StoreProcess(pipe, process);
    }

    /// <summary>Makes the store.</summary>
    /// <returns>Whether it was made.</returns>
    public Task<bool> CreateAsync() => AskAsync("create");

    /// <summary>Writes a new blob.</summary>
    /// <returns>Whether it was acknowledged.</returns>
    public Task<bool> WriteAsync(string key, int length = 1_000) => AskAsync($"write {key} {length}");

    /// <summary>Reads a blob.</summary>
    /// <returns>Whether there is one.</returns>
    public Task<bool> ReadAsync(string key) => AskAsync($"read {key}");

    /// <summary>Ends the process as <c>kill -9</c> does.</summary>
    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
        _answers.Dispose();
        await _pipe.DisposeAsync();
    }

    /// <summary>What the process does until it is killed.</summary>
    public static async Task ObeyAsync(CancellationToken stop)
    {
        var options = new SqliteRegionStoreOptions { Folder = Environment.GetEnvironmentVariable(FolderVariable)! };
        await using var store = new SqliteRegionStore(options, new RandomIdSource(), NullLogger<SqliteRegionStore>.Instance);
        await using var pipe = new NamedPipeClientStream(".", Environment.GetEnvironmentVariable(PipeVariable)!, PipeDirection.InOut, PipeOptions.Asynchronous);
        await pipe.ConnectAsync(stop);
        using var commands = new StreamReader(pipe, leaveOpen: true);
        await using var answers = new StreamWriter(pipe, leaveOpen: true) { AutoFlush = true };
        while (await commands.ReadLineAsync(stop) is { } command)
        {
            try
            {
                await answers.WriteLineAsync((await DoAsync(store, command.Split(' '), stop)).ToString());
            }
            catch (RegionUnavailableException failure)
            {
                await answers.WriteLineAsync(failure.Message);
            }
        }
    }

    private static async Task<bool> DoAsync(SqliteRegionStore store, string[] words, CancellationToken stop)
    {
        switch (words[0])
        {
            case "create":
                await store.CreateAsync(stop);
                return true;
            case "write":
                return await store.TryWriteAsync(new BlobKey(words[1]), new byte[int.Parse(words[2], null)], null, stop) is not null;
            default:
                return await store.ReadAsync(new BlobKey(words[1]), stop) is not null;
        }
    }

    private async Task<bool> AskAsync(string command)
    {
        try
        {
            await _commands.WriteLineAsync(command);
            return await _answers.ReadLineAsync(TestContext.Current.CancellationToken) == bool.TrueString;
        }
        catch (IOException)
        {
            // It died.
            return false;
        }
    }
}
