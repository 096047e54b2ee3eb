using System.Text.Json;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Orders that could not be noted down on the quorum, in a file of this process until they can.</summary>
/// <param name="path">The file; <see langword="null"/> if the process has no folder of its own.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class WaitingOrders(string? path)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private readonly Lock _gate = new();
    private readonly LineFile? _file = path is null ? null : new LineFile(path);

    /// <summary>Adds one; it is on the disk when this returns.</summary>
    /// <exception cref="IOException">It is not.</exception>
    /// <exception cref="UnauthorizedAccessException">It is not.</exception>
    public void Add(AuditRecord order)
    {
        if (_file is null)
            throw new IOException("This process has no data folder.");
        lock (_gate)
            _file.Append([JsonSerializer.Serialize(order, Json)]);
    }

    /// <summary>All of them, oldest first. Half a line is what was cut off with the process: its order was never done.</summary>
    public IReadOnlyList<AuditRecord> Read() => [.. (_file?.Read() ?? []).Select(Find).OfType<AuditRecord>()];

    /// <summary>Removes the file if everything in it is noted down on the quorum now; otherwise the next time does.</summary>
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
