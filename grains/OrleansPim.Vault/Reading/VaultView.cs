using OrleansPim.Vault.Bases;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Reading;

/// <summary>The names of a vault's packs, runs and bases.</summary>
/// <remarks>
/// It may begin with only the days that follow the bases. To add earlier days, it lists the later ones again too: a pruning may have moved the data of
/// an early day into a new pack meanwhile. Every method throws <see cref="VaultUnavailableException"/> if the storage fails. Not thread-safe.
/// </remarks>
internal sealed class VaultView : IAsyncDisposable
{
    /// <summary>The most listings that cover only the later days. The next one covers all days.</summary>
    private const int MaximumPartial = 2;

    private readonly ScratchSpace _scratch;
    private int _listings = 1;

    private VaultView(IVaultStore store, ScratchSpace scratch) => (Store, _scratch) = (store, scratch);

    /// <summary>Reads the packs, runs and bases.</summary>
    public IVaultStore Store { get; }

    /// <summary>The deployment to which the vault belongs.</summary>
    public required VaultIdentity Identity { get; init; }

    /// <summary>Authenticates the files.</summary>
    public required VaultSeals Seals { get; init; }

    public required BaseCatalog Bases { get; init; }

    public required RunCatalog Runs { get; init; }

    /// <summary>The packs. <see cref="ListFromAsync"/> replaces it.</summary>
    public PackListing Listing { get; private set; } = null!;

    /// <summary>Lists a vault.</summary>
    /// <param name="store">The vault, which knows the recovery keys.</param>
    /// <param name="via">The view of it through which packs, runs and bases are read.</param>
    /// <param name="scratch">Temporary storage for the names of the packs, if they are many.</param>
    /// <param name="based">Only the days that follow the bases of this range are listed; <see langword="null"/> for all days.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultRefusedException">There is no vault, or this version cannot read it.</exception>
    public static async Task<VaultView> ReadAsync(IVaultStore store, IVaultStore via, ScratchSpace scratch, IdRange? based, CancellationToken cancellationToken)
    {
        var (identity, seals) = (await VaultIdentity.RequireAsync(store, cancellationToken), await VaultSeals.ReadAsync(store, cancellationToken));
        var view = new VaultView(via, scratch)
        {
            Identity = identity,
            Seals = seals,
            Bases = await BaseCatalog.ReadAsync(via, seals, cancellationToken),
            Runs = await RunCatalog.ReadAsync(via, seals, cancellationToken),
        };
        view.Listing = await PackListing.ReadAsync(via, scratch, based is { } range ? view.FirstDayOf(range) : DateOnly.MinValue, cancellationToken);
        await view.Bases.CheckAsync(view.Listing, cancellationToken);
        if (based is { } scope)
            await view.ListAfterBasesAsync(scope, cancellationToken);
        return view;
    }

    /// <summary>Makes sure that the listing has the days that follow the bases of a range, and all days if part of the range has none.</summary>
    public async Task ListAfterBasesAsync(IdRange range, CancellationToken cancellationToken)
    {
        // A listing may reject a base, and an older one takes its place.
        while (FirstDayOf(range) is var day && day < Listing.From)
            await ListFromAsync(day, cancellationToken);
    }

    /// <summary>Makes sure that the listing begins with a day, or earlier.</summary>
    public async Task ListFromAsync(DateOnly day, CancellationToken cancellationToken)
    {
        if (day >= Listing.From)
            return;
        var listing = await PackListing.ReadAsync(Store, _scratch, _listings++ < MaximumPartial ? day : DateOnly.MinValue, cancellationToken);
        await Bases.CheckAsync(listing, cancellationToken);
        await Listing.DisposeAsync();
        Listing = listing;
    }

    /// <summary>Deletes the scratch files.</summary>
    public ValueTask DisposeAsync() => Listing.DisposeAsync();

    private DateOnly FirstDayOf(IdRange range) => Bases.OldestIn(range) is { } time ? PackFiles.DayOf(time) : DateOnly.MinValue;
}
