using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Simulation.Checks;
using OrleansPim.Vault.Reading;

namespace OrleansPim.Simulation.Backups;

/// <summary>What a restore owes one subscriber, and what its phone saw meanwhile.</summary>
/// <param name="Account">The subscriber.</param>
/// <param name="Chain">The newest entry that was backed up.</param>
/// <param name="State">The state after it; <see langword="null"/> if the account was erased or never existed.</param>
internal sealed record RestoredAccount(Account Account, EntryChain Chain, SubscriberState? State)
{
    /// <summary>Whether the packs alone give that state and its content. Then nothing excuses a loss.</summary>
    public bool IsInPacks { get; init; }

    /// <summary>Whether the packs held two histories before the disaster, so that a new vault process would have reported a fork then too.</summary>
    public bool IsDisputed { get; init; }

    /// <summary>
    /// Whether the account is deleted and empty, and was erased at exactly <see cref="Chain"/> by a pack that is harmed now. A run or base may still have that
    /// end, and the restore must then leave the account out.
    /// </summary>
    public bool HasLostEnd { get; init; }

    /// <summary>The entry after which the restored history has to begin at the latest.</summary>
    public long Beginning { get; init; }

    /// <summary>The replay of all packs that were ever written, if damaged packs have changed the result. A run or base may remember it.</summary>
    public HistoryReplay? Undamaged { get; init; }

    /// <summary>The replay of the packs.</summary>
    public required HistoryReplay Replay { get; init; }

    /// <summary>The content chunks that can be read from the packs.</summary>
    public required IReadOnlySet<BlobHash> Content { get; init; }

    /// <summary>The contacts whose writes were acknowledged during the restore.</summary>
    public List<string> Written { get; } = [];

    /// <summary>Wrong answers to the phone. Only a reported loss excuses them.</summary>
    public List<Violation> Complaints { get; } = [];

    /// <summary>Whether the account is empty, and was deleted over 30 days ago. Rule R3 then lets a repair or a collection drop its pending history.</summary>
    public bool IsDueForErasure(DateTimeOffset now) =>
        State is { Stored.Deletion: { } deletion, ItemCount: 0 } && now - DateTimeOffset.FromUnixTimeMilliseconds(deletion.AtUnixMs) > TimeSpan.FromDays(30);
}
