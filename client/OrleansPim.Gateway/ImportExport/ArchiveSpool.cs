using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>An archive that came in: its directory is at its end, so the whole of it is needed before the first file: on disk, not in memory.</summary>
internal static class ArchiveSpool
{
    private const int BufferLength = 64 * 1024;

    /// <summary>Copies an uploaded body to a temporary file that is deleted when it is closed.</summary>
    /// <exception cref="HttpRefusal">The body is too long.</exception>
    /// <exception cref="UnavailableException">The disk takes no more: trouble of ours, unlike a body that breaks off.</exception>
    public static async Task<FileStream> ReadAsync(Stream source, CancellationToken cancellationToken)
    {
        var file = Open();
        try
        {
            await using (var body = new LimitedStream(source, ImportLimits.ArchiveBytes))
            {
                var buffer = new byte[BufferLength];
                while (await body.ReadAsync(buffer, cancellationToken) is var read and > 0)
                    await WriteAsync(file, buffer.AsMemory(0, read), cancellationToken);
            }

            file.Position = 0;
            return file;
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    private static FileStream Open()
    {
        try
        {
            return new FileStream(
                Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()), FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None,
                BufferLength, FileOptions.Asynchronous | FileOptions.DeleteOnClose);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw NoRoom(exception);
        }
    }

    private static async Task WriteAsync(FileStream file, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        try
        {
            await file.WriteAsync(bytes, cancellationToken);
            await file.FlushAsync(cancellationToken);
        }
        catch (IOException exception)
        {
            throw NoRoom(exception);
        }
    }

    private static UnavailableException NoRoom(Exception exception) =>
        new($"The gateway cannot write the uploaded archive to its temporary directory: {exception.Message}", exception);
}
