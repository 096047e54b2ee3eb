using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger.Terms;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Register.Acquiring;

namespace OrleansPim.Replication.Ledger;

/// <summary>The dependencies and options that all ledgers of a process share.</summary>
/// <param name="Regions">The regions that store the ledgers.</param>
/// <param name="Ids">The source of write ids.</param>
/// <param name="Time">The clock for timeouts and for the staleness of bounded reads (rule L1). No ordering depends on it.</param>
/// <param name="RegisterOptions">The limits of the head register.</param>
/// <param name="Options">The limits of the ledger.</param>
/// <param name="WriterRelease">The release of this process, which every entry names; at most 64 characters.</param>
/// <param name="Logger">The logger for integrity events.</param>
internal sealed record LedgerSettings(
    RegionSet Regions,
    IIdSource Ids,
    TimeProvider Time,
    RegisterOptions RegisterOptions,
    LedgerOptions Options,
    string WriterRelease,
    ILogger Logger)
{
    /// <summary>Asks a ledger's writer to <see cref="Ledger{TState}.Pause"/>. It may not comply; <see langword="null"/> if none can be reached.</summary>
    public Func<LedgerId, TimeSpan, CancellationToken, Task>? PauseWriterAsync { get; init; }

    /// <inheritdoc cref="Register.Acquiring.RecentReads"/>
    public RecentReads RecentReads { get; } = new();

    /// <inheritdoc cref="RestingBallots"/>
    public RestingBallots Ballots { get; init; } = new();

    /// <summary>The register of terms in <see cref="Regions"/>. A copy of the settings for other regions gets one of its own.</summary>
    public TermRegister Terms
    {
        get => field.Regions == Regions ? field : field = new(Regions, Ids, Time, RegisterOptions, Logger);
        init;
    } = new(Regions, Ids, Time, RegisterOptions, Logger);

    /// <summary>The heads that this process keeps of <see cref="Regions"/>; <see langword="null"/> if it keeps none.</summary>
    public TermKeeper? Keeper { get => field?.Register.Regions == Regions ? field : null; init; }

    /// <summary>The ledgers of which this process wrote a snapshot that read back differently. Beyond 100 unread ones, further ones are left out.</summary>
    public Channel<LedgerId> DiscardedSnapshots { get; } = Channel.CreateBounded<LedgerId>(100);

    /// <summary>Makes a proposer for one register.</summary>
    public QuorumRegister NewRegister(RegisterName name) => new(name, Regions, Ids, Time, RegisterOptions, Logger);

    /// <summary>Makes a proposer for a register that this process writes again and again. It saves the promises while nobody else writes (rule T1).</summary>
    public QuorumRegister NewRestingRegister(RegisterName name) => new(name, Regions, Ids, Time, RegisterOptions, Logger) { Ballots = Ballots };

    /// <summary>Ends all terms. Call it before a ledger continues from a head that may not be its last one, whose term is unknown (rule T3).</summary>
    /// <exception cref="Errors.QuorumUnavailableException">Terms may still be in force.</exception>
    public ValueTask EndAllTermsAsync()
    {
        Keeper?.Abandon();
        return Terms.EndAllAsync();
    }

    /// <summary>Reads the head of a ledger linearizably; <see langword="null"/> if it has none.</summary>
    /// <exception cref="Errors.ReplicationException">It cannot be read now, or is damaged.</exception>
    public async Task<LedgerHead?> ReadHeadAsync(LedgerId id, CancellationToken cancellationToken)
    {
        await using var register = NewRegister(new LedgerKeys(id).Head);
        return await register.ReadAsync(cancellationToken) is { } value ? LedgerHead.Read(id, value.Payload) : null;
    }

    /// <summary>Like <see cref="ReadHeadAsync"/>, but never fences the ledger's writer. It may fail while that writer commits without a pause.</summary>
    /// <inheritdoc cref="ReadHeadAsync"/>
    public async Task<LedgerHead?> ObserveHeadAsync(LedgerId id, CancellationToken cancellationToken)
    {
        await using var register = NewRegister(new LedgerKeys(id).Head);
        return await register.ObserveAsync(cancellationToken) is { } value ? LedgerHead.Read(id, value.Payload) : null;
    }

    /// <summary>Returns a region's store with the retries of background work.</summary>
    public RetryingRegionStore NewStore(Region region) => new(region, NewContext(Options.BlobTimeout));

    /// <summary>Creates the context for repairs and for changes of the regions.</summary>
    public RepairContext NewContext() => NewContext(RegisterOptions.ReplicaTimeout);

    /// <summary>The immutable blobs of one ledger.</summary>
    public LedgerBlobs NewBlobs(LedgerId ledger) => new(ledger, new ImmutableBlobs(Regions, Options, Time, Logger));

    private RepairContext NewContext(TimeSpan timeout) => new(Ids, Time, RegisterOptions, new ReplicaClock(Time, timeout), Logger);
}
