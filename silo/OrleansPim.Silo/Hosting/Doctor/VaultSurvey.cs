using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary>Reads the vault's identity, its secrets, and the names and one footer of its newest packs. It reads no subscriber's data.</summary>
internal sealed class VaultSurvey(NodeSettings settings, TimeProvider time)
{
    /// <summary>The most names of packs that are read. If there are more, an earlier time is reported, which only overstates a loss.</summary>
    private const int MaximumPacks = 20_000;

    // The newest pack is sought in ever longer periods before now.
    private static readonly TimeSpan[] Periods = [TimeSpan.FromMinutes(15), TimeSpan.FromHours(3), TimeSpan.FromDays(2), TimeSpan.FromDays(30)];

    // A silo's settings name no vault, so the default folder being absent proves nothing.
    private bool MayBeElsewhere => settings.Vault is { Enabled: true, IsFolder: true, Path.Length: 0 }
        && !File.Exists(NodeFiles.Witness(settings.Node))
        && (!string.IsNullOrEmpty(settings.Vault.Url) || settings.Node.Regions.Any(region => !region.IsFolder));

    /// <summary>Reads the vault. A failure is evidence, and is never thrown.</summary>
    public async Task<VaultEvidence> RunAsync(CancellationToken cancellationToken)
    {
        var place = settings.Vault.Path;
        try
        {
            using var vault = VaultPlace.Open(settings, time);
            place = vault.Place;
            return await ReadAsync(vault, cancellationToken);
        }
        catch (Exception exception) when (exception is VaultUnavailableException or VaultRefusedException or StartRefusedException or IOException
            or UnauthorizedAccessException)
        {
            return new VaultEvidence(place, VaultCondition.Unreachable, exception.Message);
        }
    }

    private async Task<VaultEvidence> ReadAsync(LockedVault vault, CancellationToken cancellationToken)
    {
        var evidence = await LostPacks.FindAsync(vault, cancellationToken) is { } lost
            ? new VaultEvidence(vault.Place, VaultCondition.LostPacks, lost)
            : await FindTimeAsync(vault, cancellationToken) is { } backup
                ? new VaultEvidence(vault.Place, VaultCondition.HasBackups) { BackedUpAt = backup.AsOf, TimeWarning = backup.Warning }
                : new VaultEvidence(vault.Place, VaultCondition.Unused);
        try
        {
            if (await VaultIdentity.ReadAsync(vault, cancellationToken) is not { } identity)
                return evidence.Condition == VaultCondition.Unused ? DescribeAbsent(vault.Place) : evidence;
            evidence = evidence with { Deployment = identity.Deployment };
            return AddKeys(evidence, await VaultKeys.ReadAsync(vault, identity, cancellationToken));
        }
        catch (VaultRefusedException)
        {
            if ((await vault.FindOthersAsync(ServiceSecrets.Folder, cancellationToken)).Count == 0)
                throw;
            return evidence with { HasRecoveryKey = true, IsLocked = true, AsksForKey = true };
        }
    }

    // The data folder may record a vault elsewhere. An explicit location in the settings overrides that record, unless the recorded folder has packs.
    private VaultEvidence DescribeAbsent(string place)
    {
        var isDefault = settings.Vault is { Enabled: true, IsFolder: true, Path.Length: 0 };
        return new SeenVault(settings.Node).Read() is { Length: > 0 } recorded && recorded != place && (isDefault || HasPacks(recorded))
            ? new VaultEvidence(place, VaultCondition.Unnamed) { RecordedPlace = recorded }
            : new VaultEvidence(place, MayBeElsewhere ? VaultCondition.Unnamed : VaultCondition.Missing);
    }

    private static bool HasPacks(string place) =>
        Path.Combine(place, PackName.Folder) is var packs && Directory.Exists(packs) && EmptyFolder.FindFiles(packs).Any();

    // The recovery key that `pim doctor` was given is not passed on to the next command.
    private VaultEvidence AddKeys(VaultEvidence evidence, VaultKeys keys) => evidence with
    {
        HasRecoveryKey = keys.RecoveryKeyId is not null,
        AsksForKey = keys.RecoveryKeyId is not null && settings.Node.Role == NodeRole.Doctor && !File.Exists(NodeFiles.RecoveryKeys(settings.Node)),
        Keys = [.. (keys.RecoveryKeyId is null ? keys.CurrentKeyIds : keys.KeyIds).Select(key => $"{key}")],
        HasTokenKey = keys.HasSyncTokenKey,
        Regions = keys.RegionLists is [var newest, ..] ? newest.Regions : [],
    };

    private async Task<BackupTime?> FindTimeAsync(LockedVault vault, CancellationToken cancellationToken)
    {
        if (!await PackFiles.AnyAsync(vault, cancellationToken))
            return null;
        foreach (var start in Periods.Select(period => PackName.PlaceOf(time.GetUtcNow() - period)).Append(PackFiles.StartOf(DateOnly.MinValue)))
        {
            var packs = vault.ListAfterAsync(PackName.Folder, start, cancellationToken).Select(PackFiles.TryParse).OfType<Pack>();
            var newestFirst = await packs.Take(MaximumPacks).TakeLast(BackupTime.MaximumFooters).Reverse().ToListAsync(cancellationToken);
            if (newestFirst is [var newest, ..])
                return new BackupTime(newest.Name.Time, await ReadCompleteAtAsync(vault, newestFirst, cancellationToken));
        }

        throw new VaultUnavailableException($"The packs of the vault {vault.Place} disappeared while they were listed.");
    }

    // The seals may need the recovery key, so the footers are no more authenticated than the names.
    // One footer that cannot be read must not make the vault seem unusable. The warning of BackupTime.Never reports it.
    private static async Task<DateTimeOffset> ReadCompleteAtAsync(LockedVault vault, List<Pack> newestFirst, CancellationToken cancellationToken)
    {
        try
        {
            var intact = await BackupTime.OpenNewestAsync(new PackReader(vault), VaultSeals.None, newestFirst, cancellationToken);
            return BackupTime.CompleteAtOf(intact);
        }
        catch (Exception exception) when (exception is VaultRefusedException or VaultUnavailableException)
        {
            return BackupTime.Never;
        }
    }
}
