using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Sorted;

/// <summary>Sorts parts (payloads of one subscriber each) in bounded memory: a merge sort whose intermediate runs are scratch files.</summary>
/// <param name="scratch">Where the intermediate runs go. A small input never reaches it.</param>
/// <param name="combine">Joins the payloads of one subscriber.</param>
/// <remarks>Not thread-safe, and unusable after a failure.</remarks>
internal sealed class ExternalSort(ScratchSpace scratch, Func<IEnumerable<ReadOnlyMemory<byte>>, ReadOnlyMemory<byte>> combine) : IAsyncDisposable
{
    /// <summary>This many runs of one level are merged into one of the next.</summary>
    private const int FanIn = 16;

    /// <summary>What a part takes in memory beside its payload, in bytes.</summary>
    private const int PartOverhead = 128;

    private readonly List<(int Level, SortedFiles Files)> _runs = [];
    private List<SortedPart> _buffer = [];
    private long _buffered;

    /// <summary>Adds a part, in any order.</summary>
    /// <exception cref="VaultUnavailableException">The scratch space failed.</exception>
    public async Task AddAsync(SortedPart part, CancellationToken cancellationToken)
    {
        _buffer.Add(part);
        _buffered += part.Payload.Length + PartOverhead;
        if (_buffered < scratch.SortLength)
            return;

        scratch.MakeRoom();
        var writer = NewWriter();
        await WriteAsync(_buffer, writer, combine, cancellationToken);
        _runs.Add((0, new SortedFiles(scratch.Store, await writer.CompleteAsync(IdRange.Positions, cancellationToken))));
        (_buffer, _buffered) = ([], 0);
        while (_runs.Count >= FanIn && _runs[^FanIn].Level == _runs[^1].Level)
            await MergeAsync(cancellationToken);
    }

    /// <summary>About how many bytes of a range are in scratch files.</summary>
    public double Estimate(IdRange range) => _runs.Sum(run => run.Files.Estimate(range));

    /// <summary>The parts of a range. A subscriber may have several.</summary>
    /// <exception cref="VaultUnavailableException">The scratch space failed.</exception>
    public async Task<List<SortedPart>> ReadAsync(IdRange range, CancellationToken cancellationToken) =>
        [.. await ReadAsync(_runs, range, cancellationToken), .. _buffer.Where(part => range.Contains(part.Position))];

    /// <summary>Writes all parts in order, one for each subscriber.</summary>
    /// <exception cref="VaultUnavailableException">The scratch space or the writer's storage failed.</exception>
    public async Task<IReadOnlyList<SortedFile>> CopyToAsync(
        SortedFileWriter writer, Func<IEnumerable<ReadOnlyMemory<byte>>, ReadOnlyMemory<byte>> join, CancellationToken cancellationToken)
    {
        foreach (var range in Split(_runs))
            await WriteAsync(await ReadAsync(range, cancellationToken), writer, join, cancellationToken);
        return await writer.CompleteAsync(IdRange.Positions, cancellationToken);
    }

    /// <summary>Deletes the scratch files.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await DeleteAsync(_runs);
        }
        catch (VaultUnavailableException)
        {
            // The files are deleted later with the scratch folder. This exception must not hide the failure that ended the sort.
        }

        _runs.Clear();
    }

    private static async Task WriteAsync(
        List<SortedPart> parts, SortedFileWriter writer, Func<IEnumerable<ReadOnlyMemory<byte>>, ReadOnlyMemory<byte>> join, CancellationToken cancellationToken)
    {
        foreach (var group in SortedPart.Group(parts))
            await writer.AddAsync(new SortedPart(group.Key.Position, group.Key.Subscriber, join(group)), cancellationToken);
    }

    private SortedFileWriter NewWriter() => new(scratch.Store, VaultSeals.None, scratch.NewName(), ".sorted", from: 0);

    private IEnumerable<IdRange> Split(List<(int Level, SortedFiles Files)> runs) =>
        IdRange.All.Split(scratch.SortLength, range => runs.Sum(run => run.Files.Estimate(range)));

    private async Task<List<SortedPart>> ReadAsync(List<(int Level, SortedFiles Files)> runs, IdRange range, CancellationToken cancellationToken)
    {
        scratch.MakeRoom();
        var parts = new List<SortedPart>();
        try
        {
            foreach (var run in runs)
                parts.AddRange(await run.Files.ReadAsync(range, cancellationToken));
            return parts;
        }
        catch (InvalidDataException exception)
        {
            throw new VaultUnavailableException(
                $"A file in the scratch folder {scratch.Store.Place} was deleted or changed: {exception.Message} Check that disk, and try again.", exception);
        }
    }

    private async Task MergeAsync(CancellationToken cancellationToken)
    {
        var (merged, writer) = (_runs[^FanIn..], NewWriter());
        foreach (var range in Split(merged))
            await WriteAsync(await ReadAsync(merged, range, cancellationToken), writer, combine, cancellationToken);
        var files = await writer.CompleteAsync(IdRange.Positions, cancellationToken);
        _runs.RemoveRange(_runs.Count - FanIn, FanIn);
        _runs.Add((merged[0].Level + 1, new SortedFiles(scratch.Store, files)));
        await DeleteAsync(merged);
    }

    private async Task DeleteAsync(List<(int Level, SortedFiles Files)> runs)
    {
        foreach (var file in runs.SelectMany(run => run.Files.Files))
            await scratch.Store.TryDeleteAsync(file.Name, CancellationToken.None);
    }
}
