using System.Text.Json;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>A local file that queues audit records while no quorum is available.</summary>
/// <param name="path">The file; <see langword="null"/> if the process has no folder of its own.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class WaitingOrders(string? path)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private readonly Lock _gate = new();
    private readonly LineFile? _file = path is null ? null : new LineFile(path);

    /// <summary>Appends a record durably.</summary>
    /// <exception cref="IOException">The record could not be saved.</exception>
    /// <exception cref="UnauthorizedAccessException">The file is not writable.</exception>
    public void Add(AuditRecord order)
    {
        if (_file is null)
            throw new IOException("This process has no data folder.");
        lock (_gate)
            _file.Append([JsonSerializer.Serialize(order, Json)]);
    }

    /// <summary>Reads all records, oldest first. A line cut off by a crash is skipped, because its action never ran.</summary>
    public IReadOnlyList<AuditRecord> Read() => [.. (_file?.Read() ?? []).Select(Find).OfType<AuditRecord>()];

    /// <summary>Deletes the file if all its records have reached the quorum. Otherwise a later call deletes it.</summary>
    public void Remove(IReadOnlyList<AuditRecord> noted)
    {
        lock (_gate)
        {
            var left = Read().Where(order => noted.All(one => one.Id != order.Id)).ToList();
            if (left.Count > 0)
                return;
            File.Delete(path!);
        }
    }

    private static AuditRecord? Find(string line)
    {
        try
        {
            return JsonSerializer.Deserialize<AuditRecord>(line, Json);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
