using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Drills.Checks;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Simulation.Subscribers;

/// <summary>All that devices asked about one subscriber and were told.</summary>
internal sealed class SubscriberHistory(int index)
{
    /// <summary>Its number.</summary>
    public int Index => index;

    /// <summary>Who it is.</summary>
    public SubscriberId Id { get; } = SubscriberBook.IdOf(index);

    /// <summary>Where the ledger lies.</summary>
    public LedgerKeys Keys { get; } = new(SubscriberBook.LedgerOf(index));

    /// <summary>The changes, by request id.</summary>
    public Dictionary<Guid, DeviceChange> Changes { get; } = [];

    /// <summary>The request ids of what changes no contacts: provisionings, photos.</summary>
    public HashSet<Guid> OtherRequests { get; } = [];

    /// <summary>What devices saw.</summary>
    public List<DeviceView> Views { get; } = [];

    /// <summary>The clusters that acknowledged a change.</summary>
    public HashSet<int> Clusters { get; } = [];

    /// <summary>Whether anybody was told that the subscriber exists.</summary>
    public bool IsProvisioned { get; set; }

    /// <summary>The newest entry that was acknowledged.</summary>
    public long AcknowledgedSequence { get; set; }

    /// <summary>Whether anything was acknowledged.</summary>
    public bool IsAcknowledged => IsProvisioned || AcknowledgedSequence > 0;
}

/// <summary>One change that a device asked for, with all its retries.</summary>
/// <param name="Request">The request.</param>
/// <param name="InvokedAt">When it was asked first; counts all happenings of a run.</param>
internal sealed record DeviceChange(ChangeRequest Request, long InvokedAt)
{
    /// <summary>When the device heard last; <see cref="long.MaxValue"/> if it never knew.</summary>
    public long ReturnedAt { get; set; } = long.MaxValue;

    /// <summary>When that was, on the clock of the run.</summary>
    public TimeSpan ReturnedTime { get; set; } = TimeSpan.MaxValue;

    /// <summary>What it heard.</summary>
    public OperationOutcome Outcome { get; set; }

    /// <summary>The sequence that it was told; 0 if none.</summary>
    public long Sequence { get; set; }

    /// <inheritdoc/>
    public override string ToString() => $"change {Request.RequestId.Value.ToString("N")[..4]} ({Outcome}, entry {Sequence})";
}

/// <summary>What a device saw.</summary>
/// <param name="What">By which call.</param>
/// <param name="InvokedAt">When it asked; counts all happenings of a run.</param>
/// <param name="InvokedTime">When that was, on the clock of the run.</param>
/// <param name="Sequence">The entry that it was told to be at.</param>
/// <param name="IsNewest">Whether the read had to be linearizable.</param>
/// <param name="Contents">The tags of the contacts by name; <see langword="null"/> if it did not look at them.</param>
internal sealed record DeviceView(
    string What, long InvokedAt, TimeSpan InvokedTime, long Sequence, bool IsNewest, IReadOnlyDictionary<string, string>? Contents)
{
    /// <summary>The newest entry of the state that the last page of a sync came from.</summary>
    public long? ReadAt { get; init; }

    /// <inheritdoc/>
    public override string ToString() => $"{What} at entry {Sequence}, asked for at {InvokedAt}";
}
