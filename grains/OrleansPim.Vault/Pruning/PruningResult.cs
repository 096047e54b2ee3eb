using OrleansPim.Vault.Packs;

namespace OrleansPim.Vault.Pruning;

/// <summary>What a pruning did, or would do.</summary>
/// <param name="Horizon">Every subscriber can still be restored to every moment since.</param>
internal sealed record PruningResult(DateTimeOffset Horizon)
{
    /// <summary>The number of deleted packs.</summary>
    public int Packs { get; init; }

    /// <summary>Their bytes.</summary>
    public long Bytes { get; init; }

    /// <summary>The bytes of the packs that were written in their place. A dry run counts only the states and chunks, without footers.</summary>
    public long Written { get; init; }

    /// <summary>The number of replaced packs that the storage still protects, or that wait for such a pack (P4).</summary>
    public int Protected { get; init; }

    /// <summary>The number of old packs that stay because a subscriber needs them (P2).</summary>
    public int Kept { get; init; }

    /// <summary>The number of old packs beyond the step that a dry run has planned. Their plan depends on what that step writes.</summary>
    public int Unplanned { get; init; }

    /// <summary>The number of deleted key files.</summary>
    public int Sheets { get; init; }

    /// <summary>The number of keys of erased accounts whose last copies were in those files.</summary>
    public int ErasedKeys { get; init; }

    /// <summary>The ids of the former recovery keys that the pruning lacked, and with which ended accounts may still be readable.</summary>
    public IReadOnlyList<string> MissingRecoveryKeys { get; init; } = [];

    /// <summary>The number of deleted copies of the service's secrets.</summary>
    public int Secrets { get; init; }

    /// <summary>The number of packs that were missing before the pruning, and the first of them; <see langword="null"/> if none was.</summary>
    public (int Count, PackName First)? Missing { get; init; }

    /// <summary>The files whose deletion failed, and may have taken effect.</summary>
    public IReadOnlyList<string> Unconfirmed { get; init; } = [];
}

/// <summary>Bounds the memory and the scratch space of a pruning. docs/operate/capacity-planning.md derives its sizes from the defaults.</summary>
internal sealed record PruningLimits
{
    /// <summary>The number of old packs in one step, before StepPacksPerSubscriber is added. The names of a step's packs are in memory.</summary>
    public int StepPacks { get; init; } = 50_000;

    /// <summary>Further packs per step and subscriber, because a step writes all active subscribers' states. Three hold over a month's photos.</summary>
    public int StepPacksPerSubscriber { get; init; } = 3;

    /// <summary>The bytes that are sorted at once. If the packs without a run need more, they are read again for each of several id ranges.</summary>
    public long SortLength { get; init; } = 2L << 30;

    /// <summary>The replaced packs that one footer names, at 93 bytes each. Readers refuse a pack whose footer exceeds 64 MiB.</summary>
    public int FooterNames { get; init; } = 10_000;
}
