using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Rehearsing;

/// <summary>Reads a vault for the restore tests as a new process would: from the storage, with only the newest recovery key.</summary>
/// <remarks>
/// It shares no key, seal, listing or cache with the writer. It is kept for some hours, because a listing of all packs is expensive. Meanwhile the writer
/// only tells it which new names to look for in the storage. Not thread-safe.
/// </remarks>
/// <param name="store">The vault as the writer has it.</param>
/// <param name="budget">A view of the storage whose reads count against the restore tests' budget.</param>
/// <param name="scratch">Temporary storage for the names of the packs, and for sorting those without a sorted run.</param>
/// <param name="time">The clock.</param>
internal sealed class IndependentReader(IVaultStore store, ReadBudget budget, ScratchSpace scratch, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan ListingAge = TimeSpan.FromHours(4);

    private readonly SortedSet<PackName> _announced = [];
    private VaultReader? _reader;
    private DateTimeOffset _listedAt = DateTimeOffset.MinValue;

    /// <summary>The number of packs that were found after the listing.</summary>
    public int Added { get; private set; }

    /// <summary>Records the name of a new pack, which the next OpenAsync looks up in the storage.</summary>
    public void Announce(PackName pack)
    {
        if (IsCurrent)
            _announced.Add(pack);
        else
            Forget();
    }

    /// <summary>Discards the listing, so that the next OpenAsync lists the vault again.</summary>
    public void Forget() => _listedAt = DateTimeOffset.MinValue;

    /// <summary>Returns a reader that includes the announced packs and the new key files, as far as the storage lists them.</summary>
    /// <param name="seals">The id of the writer's seals. A change shows that the recovery key has changed.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultRefusedException">A restore would be refused.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<VaultReader> OpenAsync(string seals, CancellationToken cancellationToken)
    {
        var isKept = IsCurrent && _reader!.View.Seals.Id == seals;
        var (listedAt, announced) = (isKept ? _listedAt : time.GetUtcNow(), _announced.ToList());
        Forget();
        _announced.Clear();
        if (!isKept)
        {
            await DisposeAsync();
            var own = LockedVault.WithNewestKey(store);
            var view = await VaultView.ReadAsync(own, budget, scratch, based: null, cancellationToken);
            (_reader, Added) = (VaultReader.Of(view, new KeyRing(own), scratch), 0);
        }
        else if (announced is [var first, ..])
        {
            await _reader!.Keys.RefreshAsync(cancellationToken);
            var listed = budget.ListAfterAsync(PackName.Folder, PackName.PlaceOf(first.Time), cancellationToken).Select(PackFiles.TryParse).OfType<Pack>();
            await foreach (var pack in listed.Where(pack => announced.BinarySearch(pack.Name) >= 0))
            {
                _reader.Add(pack);
                Added++;
            }
        }

        _listedAt = listedAt;
        return _reader!;
    }

    /// <summary>Deletes the scratch files.</summary>
    public async ValueTask DisposeAsync()
    {
        var reader = _reader;
        _reader = null;
        if (reader is not null)
            await reader.DisposeAsync();
    }

    private bool IsCurrent => _reader is not null && (time.GetUtcNow() - _listedAt).Duration() <= ListingAge;
}
