using System.Collections;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;
using OrleansPim.Replication.Blobs;

namespace OrleansPim.Vault.Storage;

/// <summary>An append-only list whose older rows are in a temporary file, so that its memory does not grow.</summary>
/// <param name="scratch">Has the folder, and the limit of what stays in memory.</param>
/// <remarks>
/// Adding never fails: rows that the disk refuses stay in memory, and <see cref="Flush"/> reports that. A read throws
/// <see cref="VaultUnavailableException"/> if the file is unreadable or changed. Not thread-safe.
/// </remarks>
internal sealed class ScratchList<T>(ScratchSpace scratch) : IReadOnlyList<T>, IDisposable
    where T : unmanaged
{
    private const int BlockRows = 64;

    private static readonly int RowsLength = BlockRows * Unsafe.SizeOf<T>();
    private static readonly int BlockLength = RowsLength + sizeof(ulong);

    private readonly List<T> _tail = [];
    private readonly int _tailRows = Math.Max(BlockRows, scratch.ListLength / Unsafe.SizeOf<T>());
    private byte[]? _block;
    private int _blockNumber = -1;
    private int _stored;
    private SafeFileHandle? _file;

    public int Count => _stored + _tail.Count;

    /// <summary>Whether a read has failed. The owner then builds the list again.</summary>
    public bool IsBroken { get; private set; }

    public T this[int index] => index >= _stored
        ? _tail[index - _stored]
        : MemoryMarshal.Read<T>(ReadBlock(index / BlockRows).AsSpan(index % BlockRows * Unsafe.SizeOf<T>()));

    public void Add(T row)
    {
        _tail.Add(row);
        if (_tail.Count % _tailRows == 0)
            TryStore();
    }

    /// <summary>Stores the rows that the disk refused earlier, if there are any.</summary>
    /// <exception cref="VaultUnavailableException">The disk still refuses them. The list remains usable.</exception>
    public void Flush()
    {
        if (_tail.Count >= _tailRows && TryStore() is { } failure)
            throw ScratchFolder.Explain(scratch.Parent, failure);
    }

    public IEnumerator<T> GetEnumerator()
    {
        for (var index = 0; index < Count; index++)
            yield return this[index];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public void Dispose() => _file?.Dispose();

    private static ulong CheckOf(byte[] block, int number) => BlobHash.Of(block.AsSpan(0, RowsLength)).First ^ (ulong)number;

    // The file has no name, or is deleted on closing, so a killed process leaves nothing behind.
    private SafeFileHandle Create()
    {
        var path = Path.Combine(Directory.CreateDirectory(scratch.Parent).FullName, $"orleanspim-list-{RandomNumberGenerator.GetHexString(16, true)}");
        var options = OperatingSystem.IsWindows() ? FileOptions.DeleteOnClose : FileOptions.None;
        var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite, options);
        if (options == FileOptions.None)
            File.Delete(path);
        return file;
    }

    private Exception? TryStore()
    {
        var (block, blocks) = (new byte[BlockLength], _tail.Count / BlockRows);
        try
        {
            _file ??= Create();
            for (var (index, number) = (0, _stored / BlockRows); index < blocks; index++, number++)
            {
                MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(_tail).Slice(index * BlockRows, BlockRows)).CopyTo(block);
                MemoryMarshal.Write(block.AsSpan(RowsLength), CheckOf(block, number));
                RandomAccess.Write(_file, block, (long)number * BlockLength);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception;
        }

        _tail.RemoveRange(0, blocks * BlockRows);
        _tail.Capacity = Math.Min(_tail.Capacity, 2 * _tailRows);
        _stored += blocks * BlockRows;
        return null;
    }

    // Each block has a checksum: the rows say which packs and chunks exist, so a damaged row could make a missing one look present.
    private byte[] ReadBlock(int number)
    {
        _block ??= new byte[BlockLength];
        if (number == _blockNumber)
            return _block;
        try
        {
            _blockNumber = -1;
            if (RandomAccess.Read(_file!, _block, (long)number * BlockLength) != BlockLength
                || MemoryMarshal.Read<ulong>(_block.AsSpan(RowsLength)) != CheckOf(_block, number))
            {
                throw new IOException("A temporary file was changed.");
            }

            _blockNumber = number;
            return _block;
        }
        catch (IOException exception)
        {
            IsBroken = true;
            throw ScratchFolder.Explain(scratch.Parent, exception);
        }
    }
}
