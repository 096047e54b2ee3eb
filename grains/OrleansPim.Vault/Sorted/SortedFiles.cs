using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Sorted;

/// <summary>Reads ranges of subscribers from sorted files, with one request for each file once its table (the index of its blocks) is known.</summary>
/// <param name="store">Where the files are.</param>
/// <param name="files">In order, without overlap. A range may be narrower than what its file holds.</param>
/// <param name="seals">Authenticates each file; <see langword="null"/> if the names come from a trusted source, since a name has the table's hash.</param>
/// <remarks>Not thread-safe.</remarks>
internal sealed class SortedFiles(IVaultStore store, IReadOnlyList<SortedFile> files, VaultSeals? seals = null)
{
    private (string Name, SortedTable Table)? _last;

    public IReadOnlyList<SortedFile> Files => files;

    /// <summary>The files that overlap a range.</summary>
    public IEnumerable<SortedFile> Within(IdRange range)
    {
        var (low, high) = (0, files.Count);
        while (low < high)
            (low, high) = (low + high) / 2 is var middle && files[middle].Range.To <= range.From ? (middle + 1, high) : (low, middle);
        for (; low < files.Count && files[low].Range.From < range.To; low++)
            yield return files[low];
    }

    /// <summary>About how many bytes the files hold for a range.</summary>
    public double Estimate(IdRange range) => Within(range).Sum(file => (double)file.Length * file.Range.Overlap(range) / (file.Range.To - file.Range.From));

    /// <summary>Reads the parts of a range from all files.</summary>
    /// <inheritdoc cref="ReadAsync(SortedFile, IdRange, CancellationToken)"/>
    public async Task<List<SortedPart>> ReadAsync(IdRange range, CancellationToken cancellationToken)
    {
        var parts = new List<SortedPart>();
        foreach (var file in Within(range))
            parts.AddRange(await ReadAsync(file, range, cancellationToken));
        return parts;
    }

    /// <summary>Reads the parts of a range from one file.</summary>
    /// <exception cref="InvalidDataException">A file is missing, damaged, unauthenticated, or of a newer format.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<List<SortedPart>> ReadAsync(SortedFile file, IdRange range, CancellationToken cancellationToken)
    {
        var table = await ReadTableAsync(file, cancellationToken);
        range = new IdRange(Math.Max(range.From, file.Range.From), Math.Min(range.To, file.Range.To));
        var blocks = table.Parts
            .Where((_, index) => table.Starts[index] < range.To && (index + 1 == table.Starts.Count || table.Starts[index + 1] > range.From)).ToList();
        if (blocks.Count == 0)
            return [];
        var (start, parts) = (blocks[0].Offset, new List<SortedPart>());
        var bytes = await TableFile.ReadAsync(store, new VaultFile(file.Name, file.Length), start, blocks[^1].Offset + blocks[^1].Length - start, cancellationToken);
        foreach (var block in blocks)
        {
            var content = bytes.AsMemory((int)(block.Offset - start), block.Length);
            if (BlobHash.Of(content.Span) != block.Sha256)
                throw new InvalidDataException($"{file.Name} is damaged.");
            parts.AddRange(SortedPart.Read(content, range));
        }

        return parts;
    }

    /// <summary>Reads and authenticates the table of a file.</summary>
    /// <inheritdoc cref="ReadAsync(SortedFile, IdRange, CancellationToken)"/>
    public async Task<SortedTable> ReadTableAsync(SortedFile file, CancellationToken cancellationToken)
    {
        if (_last is { } last && last.Name == file.Name)
            return last.Table;
        var bytes = await TableFile.TryReadTableAsync(store, new VaultFile(file.Name, file.Length), ".", cancellationToken);
        if (bytes is null || seals?.HasSealed(file.Name, bytes) == false || VaultJson.TryRead<SortedTable>(bytes) is not { Format: SortedTable.CurrentFormat } table)
            throw new InvalidDataException($"{file.Name} is missing, damaged or not authenticated.");
        _last = (file.Name, table);
        return table;
    }
}

/// <summary>A sorted file, its length in bytes, and the range of subscribers that is read from it.</summary>
internal sealed record SortedFile(string Name, long Length, IdRange Range);

/// <summary>The sparse index at the end of a sorted file.</summary>
/// <param name="Format">The version of the format.</param>
/// <param name="Parts">The blocks.</param>
/// <param name="Starts">The first position in each block.</param>
internal sealed record SortedTable(int Format, IReadOnlyList<TablePart> Parts, IReadOnlyList<long> Starts)
{
    public const int CurrentFormat = 1;
}
