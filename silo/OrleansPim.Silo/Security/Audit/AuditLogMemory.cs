namespace OrleansPim.Silo.Security.Audit;

/// <summary>How far this process saw the trail reach: in its memory, and in its data folder if it has one.</summary>
/// <param name="path">The file; <see langword="null"/> for none.</param>
/// <param name="logger">Hears of a file that cannot be written.</param>
/// <remarks>Thread-safe. Whoever cuts the trail in the regions would have to change every such file too.</remarks>
internal sealed partial class AuditLogMemory(string? path, ILogger<AuditLogMemory> logger)
{
    private readonly Lock _gate = new();
    private AuditCheckpoint? _mark;

    /// <summary>The newest order that was seen; <see langword="null"/> if none was.</summary>
    public AuditCheckpoint? Read()
    {
        lock (_gate)
            return _mark ??= ReadFile();
    }

    /// <summary>Remembers it.</summary>
    public void Write(AuditCheckpoint mark)
    {
        lock (_gate)
        {
            _mark = mark;
            if (path is null)
                return;
            try
            {
                File.WriteAllText($"{path}.new", $"{mark}\n");
                File.Move($"{path}.new", path, overwrite: true);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                LogUnwritten(exception.Message);
            }
        }
    }

    private AuditCheckpoint? ReadFile()
    {
        try
        {
            return path is not null && File.Exists(path) ? AuditCheckpoint.Find(File.ReadAllText(path)) : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogUnwritten(exception.Message);
            return null;
        }
    }

    [LoggerMessage(5403, LogLevel.Warning, "Could not keep the audit log checkpoint in the data folder: {Reason}")]
    private partial void LogUnwritten(string reason);
}
