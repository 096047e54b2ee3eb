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
    private readonly SideTask<VaultReader> _listing = new(time);
    private string? _listingSeals;
    private bool _isListingOutdated;
    private VaultReader? _reader;
    private DateTimeOffset _listedAt = DateTimeOffset.MinValue;

    /// <summary>The number of packs that were found after the listing.</summary>
    public int Added { get; private set; }

    /// <summary>Records the name of a new pack, which the next OpenAsync looks up in the storage.</summary>
    public void Announce(PackName pack)
    {
        if (IsCurrent || _listing.IsStarted)
            _announced.Add(pack);
        else
            Forget();
    }

    /// <summary>Discards the listing, so that the next OpenAsync lists the vault again.</summary>
    public void Forget()
    {
        _listedAt = DateTimeOffset.MinValue;
        _isListingOutdated = true;
    }

    /// <summary>Returns a reader that includes the announced packs and the new key files, as far as the storage lists them.</summary>
    /// <param name="seals">The id of the writer's seals. A change shows that the recovery key has changed.</param>
    /// <param name="patience">How long to wait for a listing of all packs.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns><see langword="null"/> while that listing continues beside the backups.</returns>
    /// <exception cref="VaultRefusedException">A restore would be refused.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<VaultReader?> OpenAsync(string seals, TimeSpan patience, CancellationToken cancellationToken)
    {
        var isKept = IsCurrent && _reader!.View.Seals.Id == seals;
        if (!isKept)
            await ListAgainAsync(seals, patience, cancellationToken);
        if (_reader is null)
            return null;

        // If adding fails, the reader lacks packs, and must not be used again.
        var listedAt = _listedAt;
        _listedAt = DateTimeOffset.MinValue;
        await AddAnnouncedAsync(_reader, cancellationToken);
        _listedAt = listedAt;
        return _reader;
    }

    /// <summary>Stops a listing, and deletes the scratch files.</summary>
    public async ValueTask DisposeAsync()
    {
        await _listing.DisposeAsync();
        var reader = _reader;
        _reader = null;
        if (reader is not null)
            await reader.DisposeAsync();
    }

    // Leaves no reader while the listing continues.
    private async Task ListAgainAsync(string seals, TimeSpan patience, CancellationToken cancellationToken)
    {
        if (!_listing.IsStarted || _isListingOutdated || seals != _listingSeals)
        {
            await DisposeAsync();
            _announced.Clear();
            _isListingOutdated = false;
            _listingSeals = seals;
        }

        _reader = await _listing.AdvanceAsync(ListAsync, patience, cancellationToken);
        _listedAt = time.GetUtcNow();
        Added = 0;
    }

    private async Task<VaultReader> ListAsync(CancellationToken cancellationToken)
    {
        var own = LockedVault.WithNewestKey(store);
        var view = await VaultView.ReadAsync(own, budget, scratch, based: null, cancellationToken);
        return VaultReader.Of(view, new KeyRing(own), scratch);
    }

    private async Task AddAnnouncedAsync(VaultReader reader, CancellationToken cancellationToken)
    {
        if (_announced.Count == 0)
            return;

        // A listing that ran beside the backups may have some of the packs already.
        var known = await reader.View.Listing.FindAtAsync(_announced.Select(name => name.Time), cancellationToken);
        _announced.ExceptWith(known.Select(pack => pack.Name));
        await reader.Keys.RefreshAsync(cancellationToken);
        if (_announced.Count == 0)
            return;
        var listed = budget.ListAfterAsync(PackName.Folder, PackName.PlaceOf(_announced.Min.Time), cancellationToken).Select(PackFiles.TryParse).OfType<Pack>();
        await foreach (var pack in listed.Where(pack => _announced.Contains(pack.Name)))
        {
            reader.Add(pack);
            Added++;
        }

        _announced.Clear();
    }

    private bool IsCurrent => _reader is not null && (time.GetUtcNow() - _listedAt).Duration() <= ListingAge;
}
