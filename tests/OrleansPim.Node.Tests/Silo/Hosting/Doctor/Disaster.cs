using OrleansPim.Silo.Hosting.Doctor;

namespace OrleansPim.Tests.Silo.Hosting.Doctor;

/// <summary>One row of the table: what happened between an old copy and the disaster, and what became of each part.</summary>
/// <param name="Event">What happened after the old copy was taken.</param>
/// <param name="Alpha">The first region.</param>
/// <param name="Beta">The second.</param>
/// <param name="Gamma">The third.</param>
/// <param name="Folder">The data folder, without the regions and the integrity key.</param>
/// <param name="Key">The integrity key.</param>
/// <param name="Vault">The vault, which has a recovery key.</param>
internal sealed record Disaster(
    Change Event, Fate Alpha = Fate.Intact, Fate Beta = Fate.Intact, Fate Gamma = Fate.Intact, Fate Folder = Fate.Intact, Fate Key = Fate.Intact,
    Fate Vault = Fate.Intact)
{
    public const string FormerKey = "former-key", NewKey = "new-key";

    public static readonly string[] Names = ["alpha", "beta", "gamma"];

    private static readonly Fate[] Fates = Enum.GetValues<Fate>();

    /// <summary>The whole table.</summary>
    public static IReadOnlyList<Disaster> All { get; } =
    [
        .. from change in Enum.GetValues<Change>()
           from alpha in Fates
           from beta in Fates
           from gamma in Fates
           from folder in Fates
           from key in Fates
           from vault in Fates
           select new Disaster(change, alpha, beta, gamma, folder, key, vault),
    ];

    public Fate[] Regions => [Alpha, Beta, Gamma];

    /// <summary>Whether a quorum of old copies is all that is left, and nothing outside the regions is newer.</summary>
    public bool IsUndetectable => Count(Fate.Intact) == 0 && Count(Fate.Old) >= 2 && Folder != Fate.Intact;

    /// <summary>Whether only the operator knows that the remaining regions are copies, because the data folder is as old and no newer vault is left.</summary>
    public bool HasUnrecognizedCopies => Count(Fate.Intact) == 0 && Count(Fate.Old) > 0 && Folder == Fate.Old && Vault != Fate.Intact;

    /// <summary>Whether only the data folder names regions, and names two more than the settings.</summary>
    public bool RemembersOtherRegions => Event == Change.Resize && Folder == Fate.Old && Count(Fate.Lost) == Names.Length;

    public int Count(Fate fate) => Regions.Count(region => region == fate);

    /// <summary>What should be observed. The tests with real nodes check this model by its verdicts.</summary>
    public Situation Predict()
    {
        var known = KeysOf(Key);
        var unknown = Regions.Where(region => region != Fate.Lost && !known.Contains(KeyOf(region))).ToList();
        var best = Count(Fate.Intact) > 0 ? Fate.Intact : Fate.Old;
        var hasFormerList = Event == Change.Resize && best == Fate.Old && Count(Fate.Old) > 0 && unknown.Count == 0;
        var hasQuorum = Count(best) >= 2 && unknown.Count == 0 && !hasFormerList;
        var regions = Regions.Select((fate, index) => new RegionEvidence(
            Names[index],
            $"/data/regions/{Names[index]}",
            fate == Fate.Lost ? RegionCondition.Lost
                : unknown.Contains(fate) ? RegionCondition.UnknownKey
                : fate != best ? RegionCondition.Old
                : hasQuorum ? RegionCondition.Intact : RegionCondition.Unconfirmed,
            HasSubscribers: fate != Fate.Lost));
        var folder = new FolderEvidence("/data", Folder != Fate.Lost) { LacksTokenKey = Folder == Fate.Lost, HadVault = Folder != Fate.Lost };
        return new Situation([.. regions], folder, PredictVault())
        {
            HasDeployment = Count(Fate.Lost) + unknown.Count < Names.Length,
            HasQuorum = hasQuorum,
            MissingKey = unknown.Count == 0 ? null : KeyOf(unknown.Min()),
            IsKeyHold = unknown is [Fate.Intact] && Count(Fate.Old) == 2,
            SettingsFault = hasFormerList || RemembersOtherRegions ? "The deployment has five regions." : null,
            IsRolledBack = hasQuorum && best == Fate.Old && Folder == Fate.Intact,
        };
    }

    public Verdict PredictVerdict() => Triage.Decide(Predict(), new CommandLines("/vault", "/data"));

    public override string ToString() => $"{Event}: regions {string.Join(' ', Regions)}, folder {Folder}, key {Key}, vault {Vault}";

    private VaultEvidence PredictVault() => Vault == Fate.Lost ? new("/vault", VaultCondition.Missing) : new("/vault", VaultCondition.HasBackups)
    {
        BackedUpAt = DateTimeOffset.UnixEpoch,
        HasRecoveryKey = true,
        IsLocked = Folder == Fate.Lost,
        AsksForKey = Folder == Fate.Lost,
        Keys = Folder == Fate.Lost ? [] : KeysOf(Vault),
        HasTokenKey = Folder != Fate.Lost,
    };

    private string KeyOf(Fate region) => Event == Change.Rotation && region == Fate.Intact ? NewKey : FormerKey;

    private string[] KeysOf(Fate holder) => holder == Fate.Lost ? [] : [KeyOf(holder), FormerKey];
}

/// <summary>What became of one part of a deployment.</summary>
internal enum Fate
{
    Intact,
    Lost,
    Old,
}

/// <summary>What happened between the old copy and the disaster.</summary>
internal enum Change
{
    None,
    Rotation,
    Conversion,

    /// <summary>From five regions to three.</summary>
    Resize,
}
