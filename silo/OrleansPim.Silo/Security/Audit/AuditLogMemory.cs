using System.Text;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>The newest audit entry that this process has seen, in memory and in its data folder.</summary>
/// <param name="path">The file; <see langword="null"/> if the process has no data folder.</param>
/// <param name="logger">The logger.</param>
/// <remarks>Thread-safe. The file is evidence of a truncated audit log, so a damaged one is reported and never overwritten.</remarks>
internal sealed partial class AuditLogMemory(string? path, ILogger<AuditLogMemory> logger)
{
    private readonly Lock _gate = new();
    private AuditCheckpoint? _mark;
    private volatile string? _problem;

    /// <summary>Why the last <see cref="Read"/> could not use the file; <see langword="null"/> if the file was valid or absent.</summary>
    public string? Problem => _problem;

    /// <summary>The newest entry that was seen; <see langword="null"/> if none is known.</summary>
    public AuditCheckpoint? Read()
    {
        lock (_gate)
        {
            // An operator may have restored or removed a damaged file since.
            if (path is not null && (_mark is null || _problem is not null))
                Load(path);
            return _mark;
        }
    }

    /// <summary>Records an entry that was compared with the result of <see cref="Read"/>.</summary>
    public void Write(AuditCheckpoint mark)
    {
        lock (_gate)
        {
            _mark = mark;
            try
            {
                if (path is not null && _problem is null)
                    AtomicFile.Replace(path, Encoding.ASCII.GetBytes($"{mark}\n"));
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                LogUnwritten(exception.Message);
            }
        }
    }

    private void Load(string file)
    {
        try
        {
            var stored = AuditCheckpoint.Find(File.ReadAllText(file)) ?? throw new IOException("It contains no checkpoint.");
            _mark = _mark?.Number > stored.Number ? _mark : stored;
            _problem = null;
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            _problem = null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            var problem = $"{file} is damaged or unreadable, so a truncation of the audit log may be undetected. {exception.Message} "
                + "Run pim audit verify --known with the number and hash of the last logged entry (event 5401), then move the file out of the folder.";
            if (_problem is null)
                LogDamaged(problem);
            _problem = problem;
        }
    }

    [LoggerMessage(5403, LogLevel.Warning, "Could not keep the audit log checkpoint in the data folder: {Reason}")]
    private partial void LogUnwritten(string reason);

    [LoggerMessage(5414, LogLevel.Error, "{Problem}")]
    private partial void LogDamaged(string problem);
}
