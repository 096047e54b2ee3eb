using System.Text;
using OrleansPim.Client.Administration;
using OrleansPim.Replication;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Monitoring.Capacity;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Silo.Vault;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.AdminApi.Keys;

/// <summary>Starts a rotation of the integrity key once all live processes that need the new key have it, and any known vault has a backup.</summary>
/// <remarks>
/// A single node without keys in its settings generates the key, and stores it in its data folder and its vault. Any other process rotates to the first key
/// of its settings. Thread-safe.
/// </remarks>
internal sealed class KeyRotation(
    RecordSeals seals, RegionSealer sealer, KeyHolders holders, RecordKeyFile file, NodeSettings settings, CensusTaker census, IVaultStore store,
    VaultKeeper? vault = null, SiloWatch? silos = null)
{
    private readonly AsyncLock _turn = new();

    /// <summary>Describes the keys without accessing any store.</summary>
    public KeysReport Report()
    {
        // The status is read first. A rotation changes the key ring before it ends, so "not running" is never reported with an outdated ring.
        var (status, ring) = (sealer.Status, seals.DataKeys.Ring);
        return new KeysReport(
            ring?.Active?.ToString(), [.. (ring?.Retired ?? []).Select(key => key.Id.ToString())], ring is { IsRotating: true }, status.IsRunning, status.Done)
        {
            Failure = status.Failure,
            KeepsPhotos = ring is { KeepsPhotos: true },
            Rewrite = Estimate(),
        };
    }

    /// <summary>Starts or resumes a rotation.</summary>
    /// <returns>The reason for refusal, or <see langword="null"/> if it runs.</returns>
    /// <inheritdoc cref="KeyHolders.FindObstacleAsync"/>
    public async Task<string?> OrderAsync(bool rewritesPhotos, CancellationToken cancellationToken)
    {
        await _turn.TakeAsync(cancellationToken);
        try
        {
            var ownsKeys = settings.Node.Role == NodeRole.All && settings.Replication.RecordKeys.Count == 0;
            return sealer.FindRotationObstacle()
                ?? await (ownsKeys ? PrepareOwnKeyAsync(cancellationToken) : CheckFirstKeyAsync(rewritesPhotos, cancellationToken))
                ?? sealer.OrderRotation(rewritesPhotos);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<string?> CheckFirstKeyAsync(bool rewritesPhotos, CancellationToken cancellationToken)
    {
        var key = seals.Keys.All[0].Id;
        return RotationCheck.FindForRotation(seals, rewritesPhotos) ?? await holders.FindObstacleAsync(key, cancellationToken)
            ?? (seals.DataKeys.Ring!.Active == key ? null : await BackUpAsync(expected: null, cancellationToken));
    }

    private async Task<string?> PrepareOwnKeyAsync(CancellationToken cancellationToken)
    {
        var ring = seals.DataKeys.Ring!;
        if (file.Find(ring.Active!.Value) is not { } active)
        {
            return $"{file.Path} no longer has the active integrity key {ring.Active}: it was truncated, replaced or deleted while the node ran. "
                + $"Put a copy of that key there. {RotationCheck.Again}";
        }

        var next = ring.IsRotating ? active : SecretFile.NewSecret();
        if (await holders.FindObstacleAsync(new RecordKey(next).Id, cancellationToken) is { } obstacle)
            return obstacle;
        string? refusal;
        try
        {
            refusal = await file.PutFirstAsync(next, () => ring.IsRotating ? Task.FromResult<string?>(null) : BackUpAsync(next, cancellationToken));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return $"The new key could not be stored in {file.Path}: {exception.Message} Make the data folder writable. {RotationCheck.Again}";
        }

        if (refusal is null)
            seals.Add([new RecordKey(next)]);
        return refusal;
    }

    // Returns why the vault does not have the key. A vault without a recovery key gets no key from the settings, so only a generated one is read back.
    private async Task<string?> BackUpAsync(string? expected, CancellationToken cancellationToken)
    {
        if (vault is null)
            return null;
        var error = (await vault.RunAsync()).Error;
        try
        {
            if (error is null && expected is not null && (await ServiceSecrets.ReadAsync(store, cancellationToken))?.Files.Values
                .Any(content => Encoding.UTF8.GetString(content).Contains(expected, StringComparison.Ordinal)) != true)
                error = "The key is not among its secrets.";
        }
        catch (Exception exception) when (exception is VaultUnavailableException or VaultRefusedException)
        {
            error = exception.Message;
        }

        return error is null ? null : $"The vault {vault.Place} could not store the new key: {error} Repair the vault. {RotationCheck.Again}";
    }

    private RewriteEstimate? Estimate()
    {
        var regions = settings.Node.Regions;
        return regions.Max(region => census.BytesOf(new(region.Name))) is { } bytes
            ? RewriteCost.Estimate(
                [.. regions.Select(StorePrices.Of)], census.Blobs, bytes, Math.Max(1, silos?.Report?.Serving ?? 1),
                settings.Replication.ToSupervisor().VerificationBytesPerSecond)
            : null;
    }
}
