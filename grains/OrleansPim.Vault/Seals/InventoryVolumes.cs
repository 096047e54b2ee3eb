using OrleansPim.Replication;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Seals;

/// <summary>A large inventory (a sealed list of pack checksums), split into sheets of consecutive packs, called volumes. Each is read on demand.</summary>
/// <param name="files">Reads the sheets.</param>
/// <param name="volumes">Their files, which are not authenticated yet.</param>
/// <param name="secrets">The secrets that may have sealed them.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class InventoryVolumes(SealFiles files, IReadOnlyList<InventoryVolume> volumes, IReadOnlyList<string> secrets)
{
    /// <summary>The packs in one sheet, which takes 2 MB in memory.</summary>
    public const int Size = 5_000;

    private const int MaximumOpen = 3;

    private readonly AsyncLock _turn = new();
    private readonly List<(InventoryVolume Volume, SealSheet Sheet)> _open = [];

    // Anyone who may add files can add a volume that covers all packs. It must not be read again, or displace an authentic one.
    private readonly HashSet<InventoryVolume> _rejected = [];

    /// <summary>Whether a pack's path is in the range of a sheet.</summary>
    public bool MayList(string pack) => volumes.Any(volume => volume.Covers(pack));

    /// <summary>The checksum that the inventory has for a pack's path; <see langword="null"/> if no authentic sheet has the pack.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async ValueTask<string?> FindAsync(string pack, CancellationToken cancellationToken)
    {
        foreach (var volume in volumes.Where(volume => volume.Covers(pack)))
        {
            if ((await OpenAsync(volume, cancellationToken))?.Files.GetValueOrDefault(pack) is { } check)
                return check;
        }

        return null;
    }

    private async Task<SealSheet?> OpenAsync(InventoryVolume volume, CancellationToken cancellationToken)
    {
        await _turn.TakeAsync(cancellationToken);
        try
        {
            if (_open.FindIndex(open => open.Volume == volume) is >= 0 and var index)
                return _open[index].Sheet;
            if (_rejected.Contains(volume) || await files.ReadAsync(volume.Copies, secrets, cancellationToken) is not { } sheet)
            {
                _rejected.Add(volume);
                return null;
            }

            if (_open.Count == MaximumOpen)
                _open.RemoveAt(0);
            _open.Add((volume, sheet));
            return sheet;
        }
        finally
        {
            _turn.Release();
        }
    }
}

/// <summary>A sheet whose name has a range of packs: <c>seals/TIME-FIRST-LAST-HASH.json</c>. Its seal covers that range.</summary>
/// <param name="WrittenAt">The time of the sheet that completed the inventory, as in a name.</param>
/// <param name="First">The time in the name of the first pack.</param>
/// <param name="Last">That of the last pack.</param>
/// <param name="Copies">The file and its copy.</param>
internal sealed record InventoryVolume(string WrittenAt, string First, string Last, IReadOnlyList<VaultFile> Copies)
{
    /// <summary>Recognizes a volume by its name; <see langword="null"/> for another sheet.</summary>
    public static InventoryVolume? TryParse(IReadOnlyList<VaultFile> copies) =>
        copies[0].Name.Split('/', '-') is [_, var writtenAt, var first, var last, _] ? new InventoryVolume(writtenAt, first, last, copies) : null;

    /// <summary>The time in a pack's path.</summary>
    public static string TimeOf(string pack) => pack.Split('/', '-')[1];

    public bool Covers(string pack)
    {
        var time = pack.AsSpan(pack.IndexOf('/') + 1);
        return time.Length >= Last.Length && time.SequenceCompareTo(First) >= 0 && time[..Last.Length].SequenceCompareTo(Last) <= 0;
    }
}
