namespace OrleansPim.Replication.Register;

/// <summary>Orders the proposals made for one register; the higher ballot wins.</summary>
/// <param name="Round">Counts from 1; 0 is <see cref="Zero"/>.</param>
/// <param name="Proposer">Breaks ties: no two proposers hold equal ballots.</param>
/// <remarks>Source: Lamport, "Paxos Made Simple" (2001), section 2.2.</remarks>
internal readonly record struct Ballot(long Round, ProposerId Proposer) : IComparable<Ballot>
{
    // The rounds that are skipped after a data loss: more than one new leader per second would use in a hundred years.
    private const long LossMargin = 1L << 32;

    // A loss raises the configuration's version by 1,000, which raises the floor by about four times LossMargin.
    private const long RoundsInVersion = 1L << 24;

    /// <summary>Below every ballot that a proposer may issue.</summary>
    public static Ballot Zero => default;

    /// <summary>Whether this is <see cref="Zero"/>.</summary>
    public bool IsZero => Round == 0;

    public static bool operator <(Ballot left, Ballot right) => left.CompareTo(right) < 0;

    public static bool operator >(Ballot left, Ballot right) => left.CompareTo(right) > 0;

    public static bool operator <=(Ballot left, Ballot right) => left.CompareTo(right) <= 0;

    public static bool operator >=(Ballot left, Ballot right) => left.CompareTo(right) >= 0;

    /// <summary>
    /// The floor for a configuration version that was chosen after a loss (rule B6). It is above all ballots of earlier versions, including those that only
    /// unreachable stores remember.
    /// </summary>
    /// <exception cref="OverflowException">The version is higher than any deployment can reach.</exception>
    public static Ballot FloorOf(long version) => new(checked(version * RoundsInVersion), default);

    /// <summary>The higher of two ballots.</summary>
    public static Ballot Max(Ballot left, Ballot right) => left >= right ? left : right;

    /// <summary>The lowest ballot of <paramref name="proposer"/> above this one.</summary>
    /// <exception cref="OverflowException"><see cref="Round"/> is at its maximum.</exception>
    public Ballot Next(ProposerId proposer) => new(checked(Round + 1), proposer);

    /// <summary>A ballot of <paramref name="proposer"/> far above this one, and so above any ballot that only lost stores remembered.</summary>
    /// <exception cref="OverflowException"><see cref="Round"/> is near its maximum.</exception>
    public Ballot NextAfterLoss(ProposerId proposer) => new(checked(Round + LossMargin), proposer);

    /// <inheritdoc/>
    public int CompareTo(Ballot other)
    {
        var byRound = Round.CompareTo(other.Round);
        return byRound != 0 ? byRound : Proposer.CompareTo(other.Proposer);
    }
}

/// <summary>Identifies one acquisition of leadership. It is never reused, not even by the same activation.</summary>
/// <param name="Value">128 random bits; ordered as <see cref="Guid"/>.</param>
internal readonly record struct ProposerId(Guid Value) : IComparable<ProposerId>
{
    /// <inheritdoc/>
    public int CompareTo(ProposerId other) => Value.CompareTo(other.Value);
}

/// <summary>Orders the values that replicas have accepted: by ballot, then by version within one leader's run of writes.</summary>
/// <param name="Ballot">The ballot under which the value was accepted; zero for a blank.</param>
/// <param name="Version">The value's version, from 1; 0 for a blank.</param>
internal readonly record struct AcceptedAt(Ballot Ballot, long Version) : IComparable<AcceptedAt>
{
    /// <summary>Nothing accepted.</summary>
    public static AcceptedAt Nothing => default;

    public static bool operator <(AcceptedAt left, AcceptedAt right) => left.CompareTo(right) < 0;

    public static bool operator >(AcceptedAt left, AcceptedAt right) => left.CompareTo(right) > 0;

    public static bool operator <=(AcceptedAt left, AcceptedAt right) => left.CompareTo(right) <= 0;

    public static bool operator >=(AcceptedAt left, AcceptedAt right) => left.CompareTo(right) >= 0;

    /// <inheritdoc/>
    public int CompareTo(AcceptedAt other)
    {
        var byBallot = Ballot.CompareTo(other.Ballot);
        return byBallot != 0 ? byBallot : Version.CompareTo(other.Version);
    }
}
