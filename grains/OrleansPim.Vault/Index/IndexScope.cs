using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reporting;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Index;

/// <summary>Says which footers a <see cref="VaultIndex"/> reads, and what receives them. The default reads all, and keeps none.</summary>
internal sealed record IndexScope
{
    /// <summary>Only classifies the packs, so it reads no footer of a day that has a run.</summary>
    public static IndexScope Names { get; } = new() { CoveredThrough = $"{PackName.Folder}/~" };

    /// <summary>Takes the names of the packs. By default they stay in memory.</summary>
    public ScratchSpace Scratch { get; init; } = ScratchSpace.None();

    /// <summary>Receives the pieces of all subscribers, if set. The index disposes them, even if it cannot be read.</summary>
    public VaultTips? Tips { get; init; }

    /// <summary>Receives each usable pack with its footer, if set.</summary>
    public Action<Pack>? OnPack { get; init; }

    /// <summary>Receives all packs of each day, usable or not, after <see cref="OnPack"/> has had the usable ones.</summary>
    public Func<IReadOnlyList<Pack>, Task> OnDay { get; init; } = static _ => Task.CompletedTask;

    /// <summary>Counts the packs whose footers are read, one day at a time.</summary>
    public WorkProgress? Progress { get; init; }

    /// <summary>The path of the last pack whose pieces are not needed, or <see langword="null"/> if all are.</summary>
    public string? CoveredThrough { get; init; }

    /// <summary>The manifests of runs that must not be used.</summary>
    public IReadOnlyCollection<string> RejectedRuns { get; init; } = [];

    /// <summary>Keys that no key sheet has. A pack that needs one of them counts as damaged.</summary>
    public IReadOnlySet<(string Subscriber, string Key)>? LostKeys { get; init; }
}
