using System.Collections.Concurrent;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Benchmarks.Disaster;

/// <summary>A vault in a folder, at a distance, whose requests are counted. Thread-safe.</summary>
internal sealed class MeasuredVault(string path) : IPrunableVault
{
    /// <summary>The files in one page of an S3 listing.</summary>
    private const int PageLength = 1_000;

    private readonly VaultFolder _folder = new(path);
    private readonly ConcurrentDictionary<string, bool> _deleted = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();

    public string Place => _folder.Place;

    /// <summary>What is added to every request.</summary>
    public TimeSpan Distance { get; set; }

    /// <summary>Takes new files instead of the folder, which then stays unchanged and can be measured again. Deleted files are only hidden.</summary>
    public VaultFolder? Overlay { get; set; }

    /// <summary>The requests so far.</summary>
    public VaultRequests Requests { get; private set; }

    public async Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken)
    {
        var added = Overlay is null ? [] : await Overlay.ListAsync(folder, cancellationToken);
        var all = (await _folder.ListAsync(folder, cancellationToken)).Concat(added);
        List<VaultFile> files = [.. all.Where(file => !_deleted.ContainsKey(file.Name)).OrderBy(file => file.Name, StringComparer.Ordinal)];
        await TravelAsync(new VaultRequests(Pages: 1 + (files.Count / PageLength)), cancellationToken);
        return files;
    }

    public async Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken)
    {
        var bytes = _deleted.ContainsKey(name) ? null
            : await _folder.ReadAsync(name, offset, length, cancellationToken)
            ?? (Overlay is null ? null : await Overlay.ReadAsync(name, offset, length, cancellationToken));
        await TravelAsync(new VaultRequests(Reads: 1, ReadBytes: bytes?.Length ?? 0), cancellationToken);
        return bytes;
    }

    public async Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        await TravelAsync(new VaultRequests(Writes: 1), cancellationToken);
        return await (Overlay ?? _folder).TryCreateAsync(name, Overlay is null ? [Join(content)] : content, cancellationToken);
    }

    public async Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken)
    {
        await TravelAsync(new VaultRequests(Deletes: 1), cancellationToken);
        return _deleted[name] = true;
    }

    // A folder writes each part with a system call of its own, which would slow the ageing down.
    private static ReadOnlyMemory<byte> Join(IReadOnlyList<ReadOnlyMemory<byte>> parts)
    {
        var joined = new MemoryStream(parts.Sum(part => part.Length));
        foreach (var part in parts)
            joined.Write(part.Span);
        return joined.GetBuffer();
    }

    private Task TravelAsync(VaultRequests requests, CancellationToken cancellationToken)
    {
        lock (_gate)
            Requests = Requests.Add(requests);
        return Task.Delay(Distance * requests.Count(), TimeProvider.System, cancellationToken);
    }
}

/// <summary>Requests to a vault, by kind.</summary>
internal readonly record struct VaultRequests(long Reads = 0, long Writes = 0, long Pages = 0, long Deletes = 0, long ReadBytes = 0)
{
    public long Count() => Reads + Writes + Pages + Deletes;

    public VaultRequests Add(VaultRequests other, int factor = 1) => new(
        Reads + (factor * other.Reads), Writes + (factor * other.Writes), Pages + (factor * other.Pages), Deletes + (factor * other.Deletes),
        ReadBytes + (factor * other.ReadBytes));

    public override string ToString() => $"{Reads:N0} reads, {Writes:N0} writes, {Pages:N0} listing pages, {Deletes:N0} deletions";
}
