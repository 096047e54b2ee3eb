using System.Collections.Concurrent;
using Google.Protobuf;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Seals.Encryption;

/// <summary>The data keys that one process has, and the one under which it writes.</summary>
/// <param name="integrityKeys">The process's integrity keys. Each yields a data key without any ring.</param>
/// <param name="lost">The integrity keys that an operator has declared as lost.</param>
/// <remarks>Thread-safe. A key is never forgotten (rule K1).</remarks>
internal sealed class DataKeys(IReadOnlyList<RecordKey> integrityKeys, IReadOnlySet<RecordKeyId>? lost = null)
{
    private readonly ConcurrentDictionary<(Guid Deployment, RecordKeyId Id), DataKey> _keys = [];
    private readonly Lock _gate = new();
    private volatile IReadOnlyList<RecordKey> _integrityKeys = integrityKeys;
    private volatile DeploymentKeys? _known;
    private volatile DataKey? _decrypting;

    /// <summary>Reads the configuration from a quorum now; <see langword="null"/> until the process has a supervisor.</summary>
    public Func<CancellationToken, Task<DeploymentKeys?>>? ReadConfigurationAsync { get; set; }

    /// <summary>The newest ring that the process knows; <see langword="null"/> if the deployment is not encrypted.</summary>
    public KeyRing? Ring => _known?.Ring;

    /// <summary>The key for a write; <see langword="null"/> if the deployment is not encrypted.</summary>
    /// <exception cref="RegionUnavailableException">The process lacks the key. It never writes plaintext instead.</exception>
    /// <remarks>
    /// Without an active key, it is one that has decrypted a blob. That proves that encryption has begun, so a region that shows an old configuration cannot
    /// make a forced recovery copy the data in plaintext.
    /// </remarks>
    public DataKey? Writing => _known switch
    {
        { Ring.Active: { } active } known => Find(known.Deployment, active) ?? throw Missing(active),
        { } known when HasDecrypted(known.Deployment) => _decrypting,
        _ => null,
    };

    /// <summary>Whether <see cref="Writing"/> may return a key.</summary>
    public bool MayEncrypt => Ring?.Active is not null || _decrypting is not null;

    /// <summary>Whether the process has decrypted a blob of a deployment.</summary>
    public bool HasDecrypted(Guid deployment) => _decrypting is { } key && Find(deployment, key.Id) == key;

    /// <summary>Records that a key has decrypted a blob.</summary>
    public void NoteDecrypted(DataKey key)
    {
        if (_decrypting != key)
            _decrypting = key;
    }

    /// <summary>Puts integrity keys in front of the others.</summary>
    public void Add(IEnumerable<RecordKey> keys)
    {
        lock (_gate)
            _integrityKeys = [.. keys.Concat(_integrityKeys).DistinctBy(key => key.Id)];
    }

    /// <summary>Returns <see cref="Ring"/>, if it is that of this deployment.</summary>
    public KeyRing? RingOf(Guid deployment) => _known is { } known && known.Deployment == deployment ? known.Ring : null;

    /// <summary>Returns a key of the known deployment, if the process has it.</summary>
    public DataKey? Find(RecordKeyId id) => _known is { } known ? Find(known.Deployment, id) : null;

    /// <summary>Returns a key, if the process has it.</summary>
    public DataKey? Find(Guid deployment, RecordKeyId id) =>
        _keys.TryGetValue((deployment, id), out var key) ? key
        : _integrityKeys.FirstOrDefault(integrity => integrity.Id == id) is { } source ? _keys.GetOrAdd((deployment, id), source.DeriveDataKey(deployment))
        : null;

    /// <summary>Returns a ring in which the data key of one of the process's integrity keys is active.</summary>
    /// <remarks>
    /// The first key of a recreated ring wraps the keys that follow it in the settings, because the lost ring may have had them (rule K1). A key that
    /// precedes it, or is added later, is a successor, which the active key must not open.
    /// </remarks>
    public KeyRing Activate(Guid deployment, KeyRing ring, RecordKeyId key) => ring is { MayLackKeys: true, Active: null }
        ? _integrityKeys.SkipWhile(other => other.Id != key)
            .Aggregate(ring.Activating(key), (wrapping, other) => wrapping.Wrapping(Find(deployment, other.Id)!, Find(deployment, key)!))
        : ring.Activating(key);

    /// <summary>Takes over a ring, unless a later one is known. Writes use its active key from then on, so <see cref="Open"/> must precede.</summary>
    /// <param name="chosen">The ring of a configuration that a quorum has stored (rule K2), or the one from which a forced recovery continues.</param>
    public void Learn(DeploymentKeys chosen)
    {
        lock (_gate)
        {
            if (_known is not { } known || known.Deployment != chosen.Deployment || known.Version <= chosen.Version)
                _known = chosen;
        }
    }

    /// <summary>Unwraps all keys of a ring that the process's keys and the regions' secrets open. The ring may be outdated or unchosen.</summary>
    public void Open(DeploymentKeys keys, IReadOnlyDictionary<string, ByteString> secrets)
    {
        var deployment = keys.Deployment;
        var closed = keys.Ring?.Wraps.Where(wrap => Find(deployment, wrap.Key) is null).ToList() ?? [];
        while (closed.RemoveAll(TryOpen) > 0)
        {
            // A key that was just opened may open others.
        }

        bool TryOpen(KeyWrap wrap)
        {
            var opener = wrap.Pair is { } pair ? pair.FindKey(secrets) : Find(deployment, wrap.Opener);
            if (opener?.Id != wrap.Opener || wrap.TryOpen(opener) is not { } key)
                return false;
            _keys.TryAdd((deployment, key.Id), key);
            return true;
        }
    }

    /// <summary>Decides about an envelope whose key the process lacks (rule K3).</summary>
    /// <param name="id">The key that the envelope names.</param>
    /// <param name="stored">The envelope.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The key, or <see langword="null"/> if the deployment has never used it, so that the envelope is damage.</returns>
    /// <remarks>A key is in the ring before its first use and stays there. So a read of the ring that begins after the envelope's read finds it.</remarks>
    /// <exception cref="RegionUnavailableException">The key cannot be opened, or the ring cannot be read or may lack keys.</exception>
    public async Task<DataKey?> ObtainAsync(RecordKeyId id, Blob stored, CancellationToken cancellationToken)
    {
        var current = Ring?.HasUsed(id) == true ? _known : await TryReadConfigurationAsync(cancellationToken);
        var mayBeUsed = current is null || current.Ring?.HasUsed(id) == true || (current.Ring is { MayLackKeys: true } && lost?.Contains(id) != true);
        return Find(id) ?? (mayBeUsed ? throw Missing(id, stored, isOutsideRing: current?.Ring?.HasUsed(id) == false) : null);
    }

    private async Task<DeploymentKeys?> TryReadConfigurationAsync(CancellationToken cancellationToken)
    {
        try
        {
            return ReadConfigurationAsync is { } readAsync ? await readAsync(cancellationToken) : null;
        }
        catch (ReplicationException)
        {
            // The caller reports the blob as unavailable, and the supervisor logs why the configuration cannot be read.
            return null;
        }
    }

    private static RegionUnavailableException Missing(RecordKeyId key, Blob? stored = null, bool isOutsideRing = false) =>
        new(RegionFailure.KeyMissing, UnknownKey.DescribeDataKey(key)) { Undecrypted = stored, IsKeyOutsideRing = isOutsideRing };
}

/// <summary>What a configuration says about encryption.</summary>
/// <param name="Deployment">The deployment's id, on which its data keys depend.</param>
/// <param name="Version">The configuration's version.</param>
/// <param name="Ring">Its key ring; <see langword="null"/> if it has none.</param>
internal sealed record DeploymentKeys(Guid Deployment, long Version, KeyRing? Ring);
