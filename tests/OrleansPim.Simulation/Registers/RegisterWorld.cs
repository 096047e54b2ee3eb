using OrleansPim.Replication;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Simulation;
using OrleansPim.TestKit.Stores;

namespace OrleansPim.Simulation.Registers;

/// <summary>The simulated stores, network and processes of one run.</summary>
internal sealed class RegisterWorld
{
    private const double EncryptedShare = 0.7;

    private readonly SeededRandom _random;
    private readonly HashSet<(RegionName Region, StoreIncarnation Incarnation)> _forgotten = [];
    private bool _hasForgedWitness;
    private long _configurationVersion;
    private ClusterConfiguration? _configuration;
    private int _processes;
    private long _happenings;

    public RegisterWorld(
        ulong seed, bool isTraced, RunLimits limits, (int Regions, int Spares)? directed = null, Func<int, RegisterName>? nameOf = null)
    {
        _random = new SeededRandom(seed);
        Scheduler = new SimulationScheduler(_random.Split());
        Profile = directed is { } stores ? new RunProfile(stores.Regions, stores.Spares) : new RunProfile(_random.Split(), limits);
        NewSeals = () => new RecordSeals(Profile.IsSealed ? [Key] : []);
        _seals = new RecordSeals(Profile.IsSealed ? StoredBlobs.IntegrityKeys : []);
        if (Profile.IsSealed)
            _seals.Raise(SealStage.Demanded);
        SharesRebuilds = directed is null && seed % 3 == 0;
        Ids = new SeededIdSource(_random.Next(int.MaxValue));
        Network = new SimulatedNetwork(Scheduler, _random.Split(), Profile.Regions + Profile.Spares);
        if (isTraced)
            Network.Trace = line => Trace.Add(line);
        Stores = [.. Enumerable.Range(0, Profile.Regions + Profile.Spares).Select(_ => new SimulatedRegionStore { KeepsVersions = directed is null && seed % 4 == 0 })];
        Blobs = new StoredBlobs(this, _seals);
        Network.Decrypt = Blobs.Decrypt;

        // From a generator of its own, so that all other choices of a seed are the same with and without encryption.
        IsEncrypted = Profile.IsSealed && !limits.StartsUnfinalized && !limits.StartsUnencrypted && new SeededRandom(~seed).Chance(EncryptedShare);
        if (IsEncrypted)
        {
            Reach("encrypted from the start");
            Network.OnWriting = Blobs.RequireEnvelope;
        }

        Histories = [.. Enumerable.Range(0, Profile.Registers).Select(index => new RegisterHistory(
            nameOf?.Invoke(index) ?? new RegisterName(new BlobKey($"heads/{index}"))))];
    }

    /// <summary>What counts as sealed, by omniscience.</summary>
    private readonly RecordSeals _seals;

    /// <summary>What one process judges and makes seals with.</summary>
    public Func<RecordSeals> NewSeals { get; set; }

    /// <summary>What every process seals with, and no region knows.</summary>
    public RecordKey Key { get; } = StoredBlobs.IntegrityKeys[0];

    /// <summary>Whether the deployment is encrypted from its first blob.</summary>
    public bool IsEncrypted { get; }

    /// <summary>The stores' contents, decrypted.</summary>
    public StoredBlobs Blobs { get; }

    public SimulationScheduler Scheduler { get; }

    public RunProfile Profile { get; }

    public IIdSource Ids { get; }

    public SimulatedNetwork Network { get; }

    public SimulatedRegionStore[] Stores { get; }

    public RegisterHistory[] Histories { get; }

    public List<SimulatedProcess> Processes { get; } = [];

    public List<string> Trace { get; } = [];

    /// <summary>What a client of this name does in a process, until the world heals.</summary>
    public Func<SimulatedProcess, string, Task> Work { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>Looks into the stores: is all that was acknowledged there?</summary>
    public Action CheckDurability { get; set; } = () => { };

    /// <summary>Whether there are immutable blobs, which faults may harm as well.</summary>
    public bool HasLedgers { get; set; }

    /// <summary>Whether processes that start from now on share their rebuilds, as silos do.</summary>
    public bool SharesRebuilds { get; set; }

    /// <summary>Ends the clients; processes and supervisors go on.</summary>
    public bool IsHealing { get; set; }

    /// <summary>How many of N decide.</summary>
    public int Quorum => (Profile.Regions / 2) + 1;

    /// <summary>What clients did, and how it ended.</summary>
    public Dictionary<string, long> States { get; } = [];

    public IEnumerable<SimulatedProcess> Living => Processes.Where(process => !process.Gate.IsDead);

    /// <summary>The next moment in the order of all happenings.</summary>
    public long Tick() => ++_happenings;

    /// <summary>A state was reached.</summary>
    public void Reach(string state) => States[state] = States.GetValueOrDefault(state) + 1;

    /// <summary>Fails the run from inside a call of the product, which might catch an exception.</summary>
    public void Fail(string checker, string message) => Scheduler.Post(_ => throw new Checks.Violation(checker, message), null);

    /// <summary>Choices for one part of the world.</summary>
    public SeededRandom SplitRandom() => _random.Split();

    /// <summary>Which region leaves for the one that stands by, if there is one.</summary>
    public RegionChange Change => new(new RegionName("r0"), new RegionName($"r{Profile.Regions}"));

    /// <summary>Whether the configuration names the region that stood by, by omniscience.</summary>
    public bool IsReplaced => Configuration()?.Incarnations.ContainsKey(Change.New) == true;

    /// <summary>
    /// Whether the first region leaves, is about to, was to leave and is not whole again, or left for one that is not a whole member yet; by omniscience.
    /// </summary>
    public bool IsReplacing => Configuration()?.Change is not null || IsReplacementOnItsWay
        || (IsNamed(Change.Old) ? !IsGood(0) : !IsGood(Profile.Regions) || RoleOf(Profile.Regions) != MarkerRole.Member);

    // An order that was written anywhere may be found by the next who reads, and chosen then; one that is carried out may be written any moment.
    private bool IsReplacementOnItsWay => Living.Any(process => process.Replacer.Status is { IsRunning: true })
        || Enumerable.Range(0, Stores.Length).Any(region => Record(region, ConfigurationRegister.Name) is { IsBlank: false } record
            && record.Accepted.Version > _configurationVersion && ClusterConfiguration.Read(record.Payload).Change is not null);

    /// <summary>Whether the configuration names a region, by omniscience.</summary>
    public bool IsNamed(RegionName region) => Configuration()?.Incarnations.ContainsKey(region) == true;

    /// <summary>A process that knows nothing yet, with the settings that are right now.</summary>
    public SimulatedProcess StartProcess(PaceStore? pace = null) => StartProcess(IsReplaced, null, pace);

    /// <summary>A process that knows nothing yet.</summary>
    /// <param name="isNew">Whether its settings name the region that stood by in the place of the other.</param>
    public SimulatedProcess StartProcess(bool isNew) => StartProcess(isNew, null);

    /// <summary>A process that knows nothing yet.</summary>
    /// <param name="named">The regions that its settings name.</param>
    public SimulatedProcess StartProcess(IReadOnlyList<int> named) => StartProcess(isNew: false, named);

    private SimulatedProcess StartProcess(bool isNew, IReadOnlyList<int>? named, PaceStore? pace = null)
    {
        var process = new SimulatedProcess(this, $"p{_processes}", Profile.HasTwoClusters ? _processes % 2 : 0, isNew, named, pace);
        _processes++;
        Processes.Add(process);
        return process;
    }

    /// <summary>The configuration that was chosen last, by omniscience.</summary>
    public ClusterConfiguration? Configuration()
    {
        // Several are chosen between two looks, but never one below another that was seen on a quorum.
        RegisterRecord? newest = null;
        for (var region = 0; region < Stores.Length; region++)
        {
            if (Record(region, ConfigurationRegister.Name) is { } record && record.Accepted.Version > _configurationVersion && IsOnQuorum(record))
                newest = record;
        }

        if (newest is not null)
            (_configurationVersion, _configuration) = (newest.Accepted.Version, ClusterConfiguration.Read(newest.Payload) with { Version = newest.Accepted.Version });
        return _configuration;
    }

    /// <summary>The incarnation that a store's own marker names.</summary>
    public StoreIncarnation? LifeOf(int region) => Blobs.Marker(region)?.Incarnation;

    /// <summary>Whether a store lost what it held, or was put back, in this incarnation: then it may be accused of it.</summary>
    public bool HasForgotten(RegionName region, StoreIncarnation incarnation) => _forgotten.Contains((region, incarnation));

    /// <summary>Deletes a whole store: missing until it is created again.</summary>
    public void Remove(int region)
    {
        Forget(region);
        Stores[region].Remove();
    }

    /// <summary>Puts a store back as it was.</summary>
    public void Restore(int region, IReadOnlyDictionary<BlobKey, Blob>? blobs)
    {
        Forget(region);
        _hasForgedWitness = false;
        Stores[region].Restore(blobs);
        Forget(region);
    }

    /// <summary>The store whose owner put an old record back, until it holds the newest again.</summary>
    public int? Hostile { get; set; }

    /// <summary>The owner of a store writes there what he likes, in the place of what processes know the token of.</summary>
    public void Forge(int region, BlobKey key, byte[] content) => Stores[region].Damage(key, _ => content);

    /// <summary>The same with what tells the store's incarnation, or how far it had come: then it may be accused of having gone back.</summary>
    public void ForgeIdentity(int region, BlobKey key, byte[] content)
    {
        Forget(region);
        if (LifeOf(region) is { } incarnation)
            RolledBack = (region, incarnation, true);
        _hasForgedWitness = key == WitnessRecord.Key;
        Forge(region, key, content);
    }

    private void Forget(int region)
    {
        if (LifeOf(region) is { } incarnation)
            _forgotten.Add((new RegionName($"r{region}"), incarnation));
    }

    private MarkerRole? RoleOf(int region) => Stores[region].Peek(StoreMarker.Key) is { } blob ? StoreMarker.TryRead(blob.Content.Span)?.Role : null;

    /// <summary>
    /// The store that is back in time and has not begun a new incarnation, the incarnation of its copy, and whether any newcomer can tell by the witness.
    /// </summary>
    public (int Region, StoreIncarnation Incarnation, bool IsWitnessed)? RolledBack { get; set; }

    /// <summary>Whether a process that starts now could be deceived by the store that is back in time.</summary>
    public bool DeceivesNewcomers => RolledBack is { IsWitnessed: false } back && IsRolledBack(back.Region);

    /// <summary>Whether every other good store noted down that a store had come further than in this copy; by omniscience.</summary>
    public bool IsWitnessed(int region, IReadOnlyDictionary<BlobKey, Blob> copy)
    {
        if (!copy.TryGetValue(StoreMarker.Key, out var blob) || StoreMarker.TryRead(blob.Content.Span)?.Incarnation is not { } incarnation)
            return true;
        var name = new RegionName($"r{region}");
        return IsWitnessed(region, name, incarnation, copy.TryGetValue(WitnessRecord.Key, out var counted) ? counted : null)
            || IsWitnessed(region, WitnessRecord.PulseOf(name), incarnation, copy.TryGetValue(IRegionStore.Pulse, out var beat) ? beat : null);
    }

    private bool IsWitnessed(int region, RegionName name, StoreIncarnation incarnation, Blob? counted)
    {
        var record = counted is { } blob ? WitnessRecord.TryRead(blob.Content.Span, out _) : null;
        var counter = record?.Incarnation == incarnation ? record.Counter : 0;
        return Enumerable.Range(0, Stores.Length).Where(other => other != region && IsGood(other)).All(other =>
            ((BlobKey[])[WitnessRecord.Key, IRegionStore.Pulse]).Any(key =>
                Stores[other].Peek(key) is { } witness
                && WitnessRecord.TryRead(witness.Content.Span, out _) is { } told
                && told.Incarnation == LifeOf(other)
                && told.Sightings.TryGetValue(name, out var sighting)
                && sighting.Incarnation == LifeOf(region)
                && (sighting.Incarnation != incarnation || sighting.Counter > counter)));
    }

    /// <summary>Whether that store has not begun a new incarnation yet. Where only its witness was forged, a raise that was on its way may mend it before anybody has looked.</summary>
    public bool IsRolledBack(int region) => RolledBack is { } back && back.Region == region && LifeOf(region) == back.Incarnation
        && !(_hasForgedWitness && Stores[region].Peek(WitnessRecord.Key) is { } witness && WitnessRecord.TryRead(witness.Content.Span, _seals, out _) is not null);

    /// <summary>Whether a store carries the marker of the incarnation that the configuration names, and forgot nothing in it.</summary>
    public bool IsGood(int region) =>
        region != Hostile && !IsRolledBack(region) && LifeOf(region) is { } incarnation && Configuration() is { } known && known.Incarnations.TryGetValue(new RegionName($"r{region}"), out var named) && named == incarnation;

    /// <summary>The whole record that a store holds, of whatever incarnation.</summary>
    public RegisterRecord? Record(int region, RegisterName name) => Blobs.Record(region, name);

    /// <summary>The record that a store holds, if it is a vote.</summary>
    public RegisterRecord? Vote(int region, RegisterName name) =>
        IsGood(region) && Record(region, name) is { IsBlank: false } record && record.Incarnation == LifeOf(region) ? record : null;

    // A copy that a power cut may still undo was never confirmed, so it does not count.
    private bool IsOnQuorum(RegisterRecord configuration)
    {
        var holders = 0;
        for (var region = 0; region < Stores.Length; region++)
        {
            if (Record(region, ConfigurationRegister.Name)?.WriteId == configuration.WriteId && Stores[region].IsDurable(ConfigurationRegister.Name.Key))
                holders++;
        }

        return holders >= Quorum;
    }
}
