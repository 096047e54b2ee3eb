using System.Security.Cryptography;
using OrleansPim.Replication.Files;
using OrleansPim.Silo.Runtime;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Settings.Secrets;

/// <summary>A random secret that a node makes on its first start and keeps in a file that only its own user can read.</summary>
internal static class SecretFile
{
    /// <summary>How many random bytes a secret has: 256 bits.</summary>
    public const int SecretLength = 32;

    /// <summary>Reads the secret, or makes it if there is no such file.</summary>
    /// <param name="path">The file; its folder must exist.</param>
    /// <returns>At least 16 characters.</returns>
    /// <exception cref="StartRefusedException">The file is there but holds no secret.</exception>
    public static string ReadOrCreate(string path)
    {
        // The process that created the file may have failed to sync its name.
        if (File.Exists(path))
            DiskSync.FoldersAbove(path);
        else
            AtomicFile.CreateSecretIfAbsent(path, System.Text.Encoding.ASCII.GetBytes(NewSecret() + '\n'));

        var secret = File.ReadAllText(path).Trim();
        return secret.Length >= SecretLength / 2
            ? secret
            : throw new StartRefusedException(NodeExitCode.WrongSetting, $"{path} contains no secret. Delete the file to generate a new one.");
    }

    /// <summary>Reads the lines that are not blank, trimmed; none if there is no such file.</summary>
    public static string[] ReadLines(string path) =>
        File.Exists(path) ? File.ReadAllText(path).Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) : [];

    /// <summary>Generates a random secret.</summary>
    public static string NewSecret() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(SecretLength));
}
