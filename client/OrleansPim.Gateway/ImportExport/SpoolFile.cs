using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>The temporary file of an import. An archive's directory is at its end, so the whole archive is stored on disk before it is read.</summary>
/// <remarks>One request writes it, and then several may read it. Disposing deletes it. <see cref="ArchiveSpools"/> guards its properties.</remarks>
internal sealed class SpoolFile : IDisposable
{
    public const int BufferLength = 64 * 1024;

    private readonly SharedLimit.Reservation _space;
    private readonly SafeFileHandle _handle;

    /// <exception cref="UnavailableException">The file cannot be created.</exception>
    public SpoolFile(SharedLimit space, SubscriberId subscriber)
    {
        (Subscriber, _space) = (subscriber, space.Reserve(LimitHolder.Of(subscriber), 0));
        try
        {
            // The file is unlinked at once and used through its handle, so that a killed process leaves no archive behind.
            var path = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
            _handle = File.OpenHandle(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.Delete);
            File.Delete(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _handle?.Dispose();
            throw Unavailable(exception);
        }
    }

    public SubscriberId Subscriber { get; }

    public string Id { get; } = RandomNumberGenerator.GetHexString(32);

    public long Length { get; private set; }

    /// <summary>The reserved disk space, in bytes.</summary>
    public long Reserved { get; private set; }

    /// <summary>How many requests use the file. With none it is idle.</summary>
    public int Users { get; set; }

    /// <summary>Whether the file outlives its last user, for a later request.</summary>
    public bool IsKept { get; set; }

    public ITimer? Expiry { get; set; }

    public bool TryReserve(long length)
    {
        var isReserved = _space.TryGrowTo(length);
        Reserved = isReserved ? Math.Max(Reserved, length) : Reserved;
        return isReserved;
    }

    /// <exception cref="HttpRefusal">429 or 503: a limit is reached.</exception>
    public void Reserve(long length)
    {
        _space.GrowTo(length);
        Reserved = Math.Max(Reserved, length);
    }

    /// <summary>Opens a stream with a position of its own. It borrows the handle, so it must be disposed before the file.</summary>
    public FileStream OpenRead() => new(new SafeFileHandle(_handle.DangerousGetHandle(), ownsHandle: false), FileAccess.Read, BufferLength) { Position = 0 };

    /// <exception cref="UnavailableException">The disk is full. That is the service's failure, unlike a body that is interrupted.</exception>
    public async Task AppendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        try
        {
            await RandomAccess.WriteAsync(_handle, bytes, Length, cancellationToken);
        }
        catch (IOException exception)
        {
            throw Unavailable(exception);
        }

        Length += bytes.Length;
    }

    public void Dispose()
    {
        Expiry?.Dispose();
        using (_space)
            _handle.Dispose();
    }

    private static UnavailableException Unavailable(Exception exception) =>
        new($"The gateway cannot write the uploaded archive to its temporary directory: {exception.Message}", exception);
}
