using System.Text.Json;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Vault;

/// <summary>The file <c>restore.json</c>, which marks an unfinished full restore into a data folder, so that no node starts there too early.</summary>
/// <param name="Format">The version of this file's format: <see cref="CurrentFormat"/>.</param>
/// <param name="Id">The restore's random id.</param>
/// <param name="StartedAt">When its first attempt began.</param>
/// <param name="Release">The version that began it.</param>
/// <param name="Vault">The location of the vault that it reads.</param>
internal sealed record RestoreNote(int Format, Guid Id, DateTimeOffset StartedAt, string Release, string Vault)
{
    /// <summary>The format that this release writes.</summary>
    public const int CurrentFormat = 1;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    /// <summary>Whether only history and photos are still to be restored.</summary>
    public bool IsServable { get; init; }

    /// <summary>Reads the file for a node that is about to start.</summary>
    /// <returns><see langword="null"/> if no restore is under way.</returns>
    /// <exception cref="StartRefusedException">It is damaged, or a newer version wrote it.</exception>
    public static RestoreNote? Read(NodeOptions options) => TryRead(options) ?? (!File.Exists(NodeFiles.Restore(options)) ? null
        : throw new StartRefusedException(
            NodeExitCode.DataMissing,
            $"{NodeFiles.Restore(options)} is damaged: a restore into this data folder is unfinished. Run pim vault restore --all again to resume it."));

    /// <summary>Reads the file, and treats a damaged one as absent.</summary>
    /// <returns><see langword="null"/> if it is absent or damaged.</returns>
    /// <exception cref="StartRefusedException">A newer version wrote it.</exception>
    public static RestoreNote? TryRead(NodeOptions options)
    {
        var path = NodeFiles.Restore(options);
        try
        {
            var note = File.Exists(path) ? JsonSerializer.Deserialize<RestoreNote>(File.ReadAllBytes(path), Json) : null;
            return note is { Format: > CurrentFormat }
                ? throw new StartRefusedException(NodeExitCode.DataMissing, $"{path} is from a newer version. Resume the restore with that version.")
                : note is { Format: CurrentFormat } ? note : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Replaces the file durably.</summary>
    public void Replace(NodeOptions options) => AtomicFile.Replace(NodeFiles.Restore(options), JsonSerializer.SerializeToUtf8Bytes(this, Json), isSecret: true);

    /// <summary>Creates the file durably, and throws if it exists.</summary>
    public void Write(NodeOptions options)
    {
        var path = NodeFiles.Restore(options);
        if (!AtomicFile.CreateSecretIfAbsent(path, JsonSerializer.SerializeToUtf8Bytes(this, Json)))
            throw new IOException($"Another process created {path} at the same time.");
    }
}
