using System.Text;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary>Reads the vault's identity, its secrets and the names of its newest packs. It opens no backup.</summary>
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

    private static IEnumerable<string> KeysIn(byte[] file) => Encoding.UTF8.GetString(file).Split('\n', StringSplitOptions.TrimEntries)
        .Where(line => line.Length >= RecordKey.MinimumLength).Select(line => $"{new RecordKey(line).Id}");

    private async Task<VaultEvidence> ReadAsync(LockedVault vault, CancellationToken cancellationToken)
    {
        var evidence = await LostPacks.FindAsync(vault, cancellationToken) is { } lost
            ? new VaultEvidence(vault.Place, VaultCondition.LostPacks, lost)
            : await FindNewestAsync(vault, cancellationToken) is { } newest
                ? new VaultEvidence(vault.Place, VaultCondition.HasBackups) { BackedUpAt = newest }
                : new VaultEvidence(vault.Place, VaultCondition.Unused);
        try
        {
            evidence = evidence with { Deployment = (await VaultIdentity.ReadAsync(vault, cancellationToken))?.Deployment };
            if (evidence is { Condition: VaultCondition.Unused, Deployment: null })
                return evidence with { Condition = MayBeElsewhere ? VaultCondition.Unnamed : VaultCondition.Missing };
            return await AddKeysAsync(evidence, vault, cancellationToken);
        }
        catch (VaultRefusedException)
        {
            if ((await vault.FindOthersAsync(ServiceSecrets.Folder, cancellationToken)).Count == 0)
                throw;
            return evidence with { HasRecoveryKey = true, IsLocked = true };
        }
    }

    private async Task<VaultEvidence> AddKeysAsync(VaultEvidence evidence, LockedVault vault, CancellationToken cancellationToken)
    {
        var files = (await ServiceSecrets.ReadAsync(vault, cancellationToken))?.Files;
        return evidence with
        {
            HasRecoveryKey = (await vault.ReadLockedAsync(ServiceSecrets.Folder, cancellationToken)).Count > 0,
            Keys = [.. KeysIn(files?.GetValueOrDefault(Path.GetFileName(NodeFiles.RecordKey(settings.Node))) ?? [])],
            HasTokenKey = files?.ContainsKey(Path.GetFileName(NodeFiles.SyncTokenKey(settings.Node))) == true,
        };
    }

    private async Task<DateTimeOffset?> FindNewestAsync(LockedVault vault, CancellationToken cancellationToken)
    {
        if (!await PackFiles.AnyAsync(vault, cancellationToken))
            return null;
        foreach (var start in Periods.Select(period => PackName.PlaceOf(time.GetUtcNow() - period)).Append(PackFiles.StartOf(DateOnly.MinValue)))
        {
            var packs = vault.ListAfterAsync(PackName.Folder, start, cancellationToken).Select(PackFiles.TryParse).OfType<Pack>();
            if (await packs.Take(MaximumPacks).LastOrDefaultAsync(cancellationToken) is { } pack)
                return pack.Name.Time;
        }

        throw new VaultUnavailableException($"The packs of the vault {vault.Place} disappeared while they were listed.");
    }
}
