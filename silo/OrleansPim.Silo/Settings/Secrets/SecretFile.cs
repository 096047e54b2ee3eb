using System.Security.Cryptography;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Runtime;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Silo.Settings.Secrets;

/// <summary>A random secret that a node makes on its first start and keeps in a file that only its own user can read.</summary>
internal static class SecretFile
{
    /// <summary>How many random bytes a secret has: 256 bits.</summary>
    public const int SecretLength = 32;

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private static readonly Lock Makers = new();

    /// <summary>Reads the secret, or makes it if there is no such file.</summary>
    /// <param name="path">The file; its folder must exist.</param>
    /// <returns>At least 16 characters.</returns>
    /// <exception cref="StartRefusedException">The file is there but holds no secret.</exception>
    public static string ReadOrCreate(string path)
    {
        if (!File.Exists(path))
            TryCreate(path, System.Text.Encoding.ASCII.GetBytes(NewSecret() + '\n'));

        var secret = File.ReadAllText(path).Trim();
        return secret.Length >= SecretLength / 2
            ? secret
            : throw new StartRefusedException(NodeExitCode.WrongSetting, $"{path} contains no secret. Delete the file to generate a new one.");
    }

    /// <summary>A secret that nobody has.</summary>
    public static string NewSecret() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(SecretLength));

    /// <summary>Makes the file whole under another name first, so that nobody ever reads half a secret; the first of two makers wins.</summary>
    /// <remarks>The disk has it when this ends, with its name: what is sealed with a secret may outlive a power cut.</remarks>
    /// <param name="path">The file; one that is there stays as it is.</param>
    /// <param name="content">What is in it.</param>
    public static void TryCreate(string path, ReadOnlySpan<byte> content)
    {
        var draft = $"{path}.{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8))}.new";
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = OwnerOnly;
        using (var stream = new FileStream(draft, options))
        {
            stream.Write(content);
            stream.Flush(flushToDisk: true);
        }

        // One maker at a time: a move that must not overwrite looks first and renames then, and two would overwrite each other.
        lock (Makers)
        {
            if (!File.Exists(path))
                File.Move(draft, path, overwrite: false);
            else
                File.Delete(draft);
        }

        KeepName(path);
    }

    /// <summary>Puts another file in the place of the one that is there, in the same way.</summary>
    public static void Replace(string path, ReadOnlySpan<byte> content)
    {
        var draft = $"{path}.new";
        File.Delete(draft);
        TryCreate(draft, content);
        File.Move(draft, path, overwrite: true);
        KeepName(path);
    }

    /// <summary>Waits until the disk has the name of a file, and those of its folders, which may be new as well.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public static void KeepName(string path)
    {
        try
        {
            for (var folder = Path.GetDirectoryName(Path.GetFullPath(path)); folder is not null; folder = Path.GetDirectoryName(folder))
                DurableFolder.Synchronize(folder);
        }
        catch (RegionUnavailableException exception)
        {
            throw new IOException($"{path} could not be saved. {exception.Message}", exception);
        }
    }
}
