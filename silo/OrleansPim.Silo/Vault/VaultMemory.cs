using OrleansPim.Silo.Settings;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>What the vault says to a node that is about to start: one that it knows is never new.</summary>
internal sealed class VaultMemory(NodeSettings settings, TimeProvider time)
{
    /// <summary>Whether a restore into this data folder broke off, and what to do.</summary>
    /// <returns><see langword="null"/> if none did.</returns>
    public string? FindBrokenRestore() => RestoreNote.Read(settings.Node) is { IsServable: false } note
        ? $"A restore from {note.Vault} into this data folder is unfinished, so some subscribers are not restored yet. "
            + $"Resume it, then start again:{Lines(CommandOf(note.Vault))}"
        : null;

    /// <summary>How to bring back everybody whom the vault knows.</summary>
    /// <returns><see langword="null"/> if there is no vault, or nobody ever was in it.</returns>
    public async Task<string?> FindWayBackAsync(CancellationToken cancellationToken)
    {
        var vault = VaultPlace.Open(settings, time);
        using var connection = vault;
        try
        {
            if (await LostPacks.FindAsync(vault, cancellationToken) is { } lost)
                return $"{lost} Then start again. Only if no copy exists, {WayAround(vault)}";
            return !await PackFiles.AnyAsync(vault, cancellationToken) ? null
                : $"The vault {vault.Place} contains subscribers{await DescribeNewestAsync(vault, cancellationToken)}. "
                    + $"Restore them, then start again:{Lines(CommandOf(vault.Place))}"
                    + $"Only if they are no longer needed, {WayAround(vault)}";
        }
        catch (VaultUnavailableException exception)
        {
            return $"{exception.Message} It may contain subscribers: make it readable, then start again.";
        }
    }

    // The newest pack of a vault that has been idle for longer is not worth a listing of all packs.
    private async Task<string> DescribeNewestAsync(IVaultStore vault, CancellationToken cancellationToken) =>
        await PackFiles.ListAsync(vault, PackFiles.DayOf(time.GetUtcNow().AddDays(-7)), cancellationToken).LastOrDefaultAsync(cancellationToken) is { } pack
            ? $" as of {pack.Name.Time:u}"
            : string.Empty;

    private static string WayAround(LockedVault vault) => vault.Storage is VaultFolder
        ? $"keep that folder, and set another one in {VaultOptions.Section}:Path to start without them."
        : $"set another storage location in {VaultOptions.Section}.";

    private static string Lines(string command) => $"{Environment.NewLine}  {command}{Environment.NewLine}";

    private string CommandOf(string vault) => RestoreAllCommandLine.EnvironmentOf(settings.Node)
        + RestoreAllCommandLine.Of(settings.Vault.IsFolder ? vault : null, Path.GetFullPath(settings.Node.DataPath));
}
