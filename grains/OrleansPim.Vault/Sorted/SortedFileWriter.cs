using System.Globalization;
using System.Text.Json;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Sorted;

/// <summary>Writes sorted parts to files that together cover a range. Only one file is in memory.</summary>
/// <param name="store">Where the files go.</param>
/// <param name="seals">Authenticates them.</param>
/// <param name="prefix">The beginning of their names. It must be new, so that a damaged file does not take the name of its replacement.</param>
/// <param name="suffix">The end of their names.</param>
/// <param name="from">The first position (hash of a subscriber's id) of the range.</param>
/// <remarks>The parts of one position are never split between blocks or files. Not thread-safe.</remarks>
internal sealed class SortedFileWriter(IVaultStore store, VaultSeals seals, string prefix, string suffix, long from)
{
    /// <summary>A file ends once it has this many bytes.</summary>
    public const int FileLength = 8 * 1024 * 1024;

    /// <summary>A block ends once it has this many bytes. A reader wastes up to a block at each end of its range, in each run.</summary>
    private const int BlockLength = 16 * 1024;

    private readonly List<SortedFile> _files = [];
    private readonly List<long> _starts = [];
    private readonly List<SortedPart> _block = [];
    private TableFile _file = new();
    private long _from = from;
    private long _blockLength;

    /// <summary>Adds a part whose position is not below that of the previous one.</summary>
    /// <exception cref="VaultUnavailableException">A file cannot be written.</exception>
    public async Task AddAsync(SortedPart part, CancellationToken cancellationToken)
    {
        if (_blockLength >= BlockLength && part.Position > _block[^1].Position)
        {
            CloseBlock();
            if (_file.Parts[^1].Offset + _file.Parts[^1].Length >= FileLength)
                await WriteAsync(part.Position, cancellationToken);
        }

        _block.Add(part);
        _blockLength += part.Payload.Length + part.Subscriber.Length;
    }

    /// <summary>Writes the last file.</summary>
    /// <param name="to">The exclusive end of the range.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>All files, in order.</returns>
    /// <exception cref="VaultUnavailableException">The file cannot be written.</exception>
    public async Task<IReadOnlyList<SortedFile>> CompleteAsync(long to, CancellationToken cancellationToken)
    {
        if (_block.Count > 0)
            CloseBlock();
        await WriteAsync(to, cancellationToken);
        return _files;
    }

    private void CloseBlock()
    {
        using var bytes = new MemoryStream();
        _block.ForEach(part => part.WriteTo(bytes));
        _file.AddBytes(bytes.ToArray());
        _starts.Add(_block[0].Position);
        _block.Clear();
        _blockLength = 0;
    }

    private async Task WriteAsync(long to, CancellationToken cancellationToken)
    {
        var place = string.Create(CultureInfo.InvariantCulture, $"{prefix}-{_from:x9}-{to:x9}");
        var table = JsonSerializer.SerializeToUtf8Bytes(new SortedTable(SortedTable.CurrentFormat, _file.Parts, _starts), VaultJson.Options);
        var file = await _file.WriteAsync(store, place, suffix, seals.Seal(place, table), cancellationToken);
        _files.Add(new SortedFile(file.Name, file.Length, new IdRange(_from, to)));
        (_file, _from) = (new TableFile(), to);
        _starts.Clear();
    }
}
