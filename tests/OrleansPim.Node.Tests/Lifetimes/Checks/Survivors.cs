namespace OrleansPim.Tests.Lifetimes.Checks;

/// <summary>What each region and the vault are known to have. It may be less than they have, but never more.</summary>
/// <param name="facts">All facts so far.</param>
internal sealed class Survivors(IReadOnlyList<Fact> facts)
{
    // A region that has every acknowledged change is null.
    private readonly Holdings?[] _regions = new Holdings?[3];

    // What the vault had before each pack appeared, by the pack's path.
    private readonly Dictionary<string, Holdings> _beforePacks = [];

    private bool _hasUnnoticedDamage;

    public Holdings Vault { get; private set; } = Holdings.Nothing;

    /// <summary>How many disasters may have lost acknowledged changes.</summary>
    public int Losses { get; private set; }

    /// <summary>What the service has now.</summary>
    public Holdings Capture() => new(facts.ToDictionary(fact => fact, fact => fact.Floor));

    public Holdings OfRegion(int region) => _regions[region] ?? Capture();

    public void SetRegion(int region, Holdings holdings) => _regions[region] = holdings;

    /// <summary>Records that a healthy status has shown all regions as complete.</summary>
    public void NoteHealthy() => Array.Fill(_regions, null);

    /// <summary>Records a backup run without a problem.</summary>
    /// <param name="packs">The vault's packs after it.</param>
    /// <param name="except">The facts that it may have left to a later run.</param>
    public void NoteBackup(IEnumerable<string> packs, params IReadOnlyCollection<Fact> except)
    {
        NotePacks(packs);
        if (!_hasUnnoticedDamage)
            Vault = new Holdings(facts.ToDictionary(fact => fact, fact => except.Contains(fact) ? Math.Min(fact.Floor, Vault.FloorOf(fact)) : fact.Floor));
    }

    public void NoteDamage(string pack)
    {
        NotePacks([pack]);
        Vault = Vault.Intersect(_beforePacks[pack]);
        _hasUnnoticedDamage = true;
    }

    /// <summary>Records that the service has reported the damage, so that its next backup repeats the data.</summary>
    public void NoteDamageReported() => _hasUnnoticedDamage = false;

    /// <summary>Records that the vault had erased an account before the disaster, so that only the regions had its data.</summary>
    public void NoteErasure(string account)
    {
        Vault = new Holdings(facts.Where(fact => fact.Account != account).ToDictionary(fact => fact, Vault.FloorOf));
        var all = ListHoldings();
        foreach (var fact in facts.Where(fact => fact.Account == account))
            fact.LowerFloor(all.Max(holdings => holdings.FloorOf(fact)));
    }

    /// <summary>Records that a copy has replaced the vault.</summary>
    public void SetVault(Holdings holdings) => Vault = holdings;

    /// <summary>Lowers each fact to the newest value that a survivor has.</summary>
    public void Strike()
    {
        if (_regions.Contains(null))
            return;
        Losses++;
        var all = ListHoldings();
        foreach (var fact in facts)
            fact.FallBackTo(all.Max(holdings => holdings.FloorOf(fact)));
    }

    private List<Holdings> ListHoldings() => [Vault, .. Enumerable.Range(0, _regions.Length).Select(OfRegion)];

    private void NotePacks(IEnumerable<string> packs)
    {
        foreach (var pack in packs)
            _beforePacks.TryAdd(pack, Vault);
    }
}

/// <summary>The oldest value of each fact that one copy of the data may have.</summary>
internal sealed class Holdings(Dictionary<Fact, int> floors)
{
    public static Holdings Nothing { get; } = new([]);

    public int FloorOf(Fact fact) => floors.GetValueOrDefault(fact);

    public Holdings Intersect(Holdings other) => new(floors.ToDictionary(one => one.Key, one => Math.Min(one.Value, other.FloorOf(one.Key))));
}
