using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Client.Administration;
using OrleansPim.Replication.Files;
using OrleansPim.Stores.Files;

namespace OrleansPim.Cli.Adding;

/// <summary>The output file for the passwords or links of a list, which also records the finished subscribers. Only its owner can read it.</summary>
/// <remarks>
/// Until the list is done, a second file next to it holds the list's key and a mark for each run. With that key, a subscriber who was added but is missing from
/// the file gets a new secret in place of the lost one. Thread-safe; both files are locked against other processes.
/// </remarks>
internal sealed class SecretsFile : IDisposable
{
    private const string KeySuffix = ".unfinished";
    private const int KeyLength = 2 * NewSubscribers.MinimumKeyLength;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _done = new(StringComparer.Ordinal);
    private readonly FileStream _keyFile;
    private readonly FileStream _file;
    private readonly Uri? _pages;

    private SecretsFile(FileStream keyFile, FileStream file, Uri? pages) => (_keyFile, _file, _pages) = (keyFile, file, pages);

    /// <inheritdoc cref="NewSubscribers.Key"/>
    public string Key { get; private set; } = string.Empty;

    /// <inheritdoc cref="NewSubscribers.Run"/>
    public int Run { get; private set; }

    private string Header => _pages is null ? "id,password" : "id,link,until";

    /// <summary>Creates the file, or reopens the file of an unfinished list.</summary>
    /// <param name="path">The file's path.</param>
    /// <param name="pages">The gateway's URL, for a file of links; <see langword="null"/> for one of passwords.</param>
    /// <exception cref="CliException">The file cannot be written, or does not belong to an unfinished list of this kind.</exception>
    public static SecretsFile Open(string path, Uri? pages)
    {
        if (File.Exists(path) && !File.Exists(path + KeySuffix))
            throw new CliException(
                ExitCode.Usage, $"{path} already exists and does not belong to an unfinished list. It was not changed. Specify another file.");
        (FileStream? keyFile, FileStream? file, SecretsFile? opened) = (null, null, null);
        try
        {
            keyFile = OpenPrivate(path + KeySuffix);
            file = OpenPrivate(path);
            var secrets = new SecretsFile(keyFile, file, pages);
            secrets.ReadDone();
            secrets.BeginRun();
            return opened = secrets;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new CliException(DiskSync.IsCauseOf(exception) ? ExitCode.Failed : ExitCode.Usage, $"Cannot write {path}: {exception.Message}");
        }
        finally
        {
            if (opened is null)
            {
                file?.Dispose();
                keyFile?.Dispose();
            }
        }
    }

    /// <summary>Whether an earlier run has written a subscriber's secret.</summary>
    public bool Has(string id) => _done.Contains(id);

    /// <summary>Writes secrets, and returns when they are on the disk.</summary>
    /// <exception cref="IOException">The secrets may not be on the disk.</exception>
    public void Add(IEnumerable<(string Id, FirstSecret Secret)> secrets) => Append(string.Concat(secrets.Select(one => _pages is null
        ? $"{one.Id},{one.Secret.Password}\n"
        : string.Create(CultureInfo.InvariantCulture, $"{one.Id},{_pages.AbsoluteUri.TrimEnd('/')}{one.Secret.Link},{one.Secret.Until?.UtcDateTime:u}\n"))));

    /// <summary>Marks the list as done by deleting its key file.</summary>
    public void Finish()
    {
        _keyFile.Dispose();
        File.Delete(_keyFile.Name);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _file.Dispose();
        _keyFile.Dispose();
    }

    private static FileStream OpenPrivate(string path)
    {
        const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var options = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.None, BufferSize = 0 };
        if (OperatingSystem.IsWindows())
            return new FileStream(path, options);
        options.UnixCreateMode = OwnerOnly;
        if (File.Exists(path))
            File.SetUnixFileMode(path, OwnerOnly);
        return new FileStream(path, options);
    }

    // An unterminated last line may hold half a secret. It is removed, and its subscriber gets a new secret.
    private void ReadDone()
    {
        var bytes = new byte[_file.Length];
        _file.ReadExactly(bytes);
        var whole = bytes.AsSpan(0, bytes.AsSpan().LastIndexOf((byte)'\n') + 1);
        if (!whole.IsEmpty && !whole.StartsWith(Encoding.ASCII.GetBytes(Header)))
            throw new CliException(
                ExitCode.Usage, $"{_file.Name} does not start with \"{Header}\". Continue with the same option as in the first run: --passwords or --links.");
        foreach (var range in whole.Split((byte)'\n'))
        {
            if (range.Start.Value > 0 && whole[range].IndexOf((byte)',') is > 0 and var length)
                _done.Add(Encoding.ASCII.GetString(whole[range][..length]));
        }

        _file.SetLength(whole.Length);
        if (whole.IsEmpty)
            Append(Header + "\n");
    }

    private void BeginRun()
    {
        var key = new byte[KeyLength];
        if (_keyFile.ReadAtLeast(key, KeyLength, throwOnEndOfStream: false) < KeyLength)
        {
            key = Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(KeyLength));
            _keyFile.SetLength(0);
            LineFile.Append(_keyFile, key);
        }

        LineFile.Append(_keyFile, "."u8);
        (Key, Run) = (Encoding.ASCII.GetString(key), (int)_keyFile.Length - KeyLength);
    }

    private void Append(string lines)
    {
        lock (_gate)
            LineFile.Append(_file, Encoding.UTF8.GetBytes(lines));
    }
}
