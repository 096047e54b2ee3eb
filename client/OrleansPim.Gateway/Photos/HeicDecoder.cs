using System.ComponentModel;
using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Extensions.Hosting;
using OrleansPim.Formats.Media;

namespace OrleansPim.Gateway.Photos;

/// <summary>Renders thumbnails of HEIC photos, each in a new <see cref="HeicProgram"/>. Thread-safe.</summary>
/// <param name="command">The program and its first arguments; <see langword="null"/> if libheif is not installed.</param>
/// <param name="time">Limits the wait for a process.</param>
/// <param name="logger">Receives the advice at startup, and crashes.</param>
internal sealed partial class HeicDecoder(IReadOnlyList<string>? command, TimeProvider time, ILogger<HeicDecoder> logger) : IHostedService
{
    /// <summary>Why a HEIC photo has no thumbnail on a server without the decoder.</summary>
    public const string Missing = "This server has no decoder for HEIC photos.";

    private const int MaximumOutput = 20 * 1024 * 1024;

    /// <summary>Whether the server can decode HEIC photos.</summary>
    public bool IsInstalled => command is not null;

    /// <summary>The command that starts a program on the runtime of this process; <see langword="null"/> if libheif is not installed.</summary>
    public static IReadOnlyList<string>? CommandOf(Assembly program)
    {
        if (!LibHeif.TryLoad())
            return null;

        // A self-contained or single-file program has no separate host, and is its own executable.
        var host = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../../dotnet"));
        return program.Location.Length > 0 && File.Exists(host) ? [host, program.Location] : [Environment.ProcessPath!];
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (command is null)
            LogMissing(logger);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc cref="ThumbnailMaker.Make"/>
    /// <exception cref="UnavailableException">The process could not start, or did not finish in time.</exception>
    public async Task<Thumbnail> MakeAsync(byte[] photo, int size, CancellationToken cancellationToken)
    {
        using var process = Start([HeicProgram.Argument, $"{photo.Length}", $"{size}"]);
        await using var input = process.StandardInput.BaseStream;
        await using var answer = process.StandardOutput.BaseStream;
        using var timeout = new CancellationTokenSource(ThumbnailLimits.DecoderTimeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            // The process reads all of its input before it writes.
            process.BeginErrorReadLine();
            await SendAsync(input, photo, stop.Token);
            var output = await ReceiveAsync(answer, stop.Token);
            await process.WaitForExitAsync(stop.Token);
            if (process.ExitCode == 0 && MediaFormat.Of(output) is (MediaFormat.Jpeg or MediaFormat.Png) and var type)
                return new Thumbnail(type, output);
            if (process.ExitCode == HeicProgram.Refused)
                throw new PictureException(Encoding.UTF8.GetString(output));
            LogCrash(logger, process.ExitCode);
            throw new PictureException("The photo is damaged, or needs too much time or memory.");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new UnavailableException("The HEIC decoder did not finish in time.");
        }
        finally
        {
            process.Kill();
        }
    }

    private static async Task SendAsync(Stream input, byte[] photo, CancellationToken cancellationToken)
    {
        try
        {
            await input.WriteAsync(photo, cancellationToken);
        }
        catch (IOException)
        {
            // The process has exited, and its exit code says why.
        }
    }

    private static async Task<byte[]> ReceiveAsync(Stream answer, CancellationToken cancellationToken)
    {
        using var output = new MemoryStream();
        var buffer = new byte[16 * 1024];
        while (await answer.ReadAsync(buffer, cancellationToken) is > 0 and var read)
        {
            if (output.Length + read > MaximumOutput)
                throw new PictureException("The thumbnail is too large.");
            output.Write(buffer, 0, read);
        }

        return output.ToArray();
    }

    private Process Start(string[] arguments)
    {
        if (command is null)
            throw new PictureException(Missing);
        var start = new ProcessStartInfo(command[0], command.Skip(1).Concat(arguments))
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // The child inherits only these variables, because the gateway's environment holds secrets.
        foreach (var name in start.Environment.Keys.Where(name => name is not ("LD_LIBRARY_PATH" or "LIBHEIF_PLUGIN_PATH" or "DOTNET_ROOT")).ToList())
            start.Environment.Remove(name);
        foreach (var feature in (string[])["gcServer", "gcConcurrent", "EnableDiagnostics", "TieredPGO"])
            start.Environment[$"DOTNET_{feature}"] = "0";
        start.Environment["DOTNET_GCHeapHardLimit"] = $"{4 * ThumbnailLimits.PhotoBytes:X}";
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception exception)
        {
            throw new UnavailableException($"The HEIC decoder could not be started: {exception.Message}", exception);
        }
    }

    [LoggerMessage(4460, LogLevel.Warning,
        "HEIC photos, which iPhones take, get no thumbnails: libheif 1.13 or later with an HEVC decoder was not found. On Debian or Ubuntu, install "
        + "libheif1 (and libheif-plugin-libde265, where that package exists), and restart. See docs/deploy/one-node.md#heic-thumbnails.")]
    private static partial void LogMissing(ILogger logger);

    [LoggerMessage(4461, LogLevel.Warning, "The HEIC decoder exited with code {ExitCode}, so one photo has no thumbnail. If this recurs, update libheif.")]
    private static partial void LogCrash(ILogger logger, int exitCode);
}
