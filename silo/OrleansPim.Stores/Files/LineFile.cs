using System.Collections.Concurrent;
using System.Text;
using OrleansPim.Replication.Files;

namespace OrleansPim.Stores.Files;

/// <summary>A local file to which whole lines are appended durably.</summary>
/// <param name="path">The file. Its folder must exist.</param>
/// <remarks>
/// A failed append is cut off again, so that no retry trusts lines that are only in the system's cache. A last line without an end is left from a crash:
/// readers skip it, and the next append removes it. Thread-safe. Failures are <see cref="IOException"/> and <see cref="UnauthorizedAccessException"/>.
/// </remarks>
internal sealed class LineFile(string path)
{
    private readonly ConcurrentQueue<string> _queued = new();
    private readonly Lock _gate = new();

    /// <summary>Appends bytes to an unbuffered file, and syncs the file and its folder. A failure leaves the file as it was.</summary>
    public static void Append(FileStream file, ReadOnlySpan<byte> content)
    {
        var end = file.Seek(0, SeekOrigin.End);
        try
        {
            file.Write(content);
            DiskSync.Content(file);
            AtomicFile.SyncName(file.Name);
        }
        catch (IOException)
        {
            AtomicFile.Undo(() => file.SetLength(end));
            throw;
        }
    }

    /// <summary>Appends lines, and returns when the disk has them.</summary>
    public void Append(IEnumerable<string> lines)
    {
        lock (_gate)
        {
            using var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read, bufferSize: 0);
            if (FindEndOfLines(file) is var end && end < file.Length)
                file.SetLength(end);
            Append(file, Encode(lines));
        }
    }

    /// <summary>Keeps a line in memory for the next <see cref="Save"/>, so that many lines share one sync.</summary>
    public void Queue(string line) => _queued.Enqueue(line);

    /// <summary>Appends the queued lines. After a failure they are still queued.</summary>
    public void Save()
    {
        lock (_gate)
        {
            var lines = _queued.ToArray();
            if (lines.Length > 0)
                Append(lines);
            for (var saved = 0; saved < lines.Length; saved++)
                _queued.TryDequeue(out _);
        }
    }

    /// <summary>Replaces the file atomically.</summary>
    public void Replace(IEnumerable<string> lines)
    {
        lock (_gate)
            AtomicFile.Replace(path, Encode(lines));
    }

    /// <summary>Returns the file's lines that are whole and not empty; none if there is no file.</summary>
    public IReadOnlyList<string> Read()
    {
        lock (_gate)
        {
            var text = File.Exists(path) ? File.ReadAllText(path) : string.Empty;
            return text[..(text.LastIndexOf('\n') + 1)].Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        }
    }

    private static byte[] Encode(IEnumerable<string> lines) => Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => line + "\n")));

    private static long FindEndOfLines(FileStream file)
    {
        Span<byte> block = stackalloc byte[4096];
        for (var end = file.Length; end > 0; end -= block.Length)
        {
            var start = file.Position = Math.Max(0, end - block.Length);
            var part = block[..(int)(end - start)];
            file.ReadExactly(part);
            if (part.LastIndexOf((byte)'\n') is >= 0 and var last)
                return start + last + 1;
        }

        return 0;
    }
}
