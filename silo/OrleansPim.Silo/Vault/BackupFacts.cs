using System.Globalization;

namespace OrleansPim.Silo.Vault;

/// <summary>The measured state of the vault, without a verdict. It names no subscriber.</summary>
/// <param name="Behind">The maximum age of a change that is not in the vault.</param>
/// <param name="Interval">The time between two runs.</param>
/// <param name="Forked">Ledgers that do not continue the vault's history.</param>
/// <param name="Error">Why the last run failed; <see langword="null"/> if it did not.</param>
internal sealed record BackupFacts(TimeSpan Behind, TimeSpan Interval, int Forked, string? Error)
{
    /// <summary>The same as <see cref="Behind"/>, for the subscribers who have no photos waiting.</summary>
    public TimeSpan BehindWithoutPhotos => Behind - PhotoDelay;

    /// <summary>The part of <see cref="Behind"/> that concerns only subscribers whose photos are still being copied or checked.</summary>
    public TimeSpan PhotoDelay { get; init; }

    /// <summary>Whether a run has completed since the start. Until then <see cref="Behind"/> is only the uptime, and the real lag may be longer.</summary>
    public bool HasCompleted { get; init; } = true;

    /// <inheritdoc cref="VaultKeeper.Progress"/>
    public string? Progress { get; init; }

    /// <summary>Whether the vault's storage location is empty or missing.</summary>
    public bool IsGone { get; init; }

    /// <summary>Whether it is a folder, and not a container or a bucket.</summary>
    public bool IsInFolder { get; init; } = true;

    /// <summary>Whether a recovery key locks its keys.</summary>
    public bool IsLocked { get; init; } = true;

    /// <summary>Packs that are damaged or missing.</summary>
    public int Damaged { get; init; }

    /// <summary>Files that the vault process did not write.</summary>
    public int Unsealed { get; init; }

    /// <summary>Ledgers that the last run could not read.</summary>
    public int Postponed { get; init; }

    /// <inheritdoc cref="VaultState.Unexamined"/>
    public int Unexamined { get; init; }

    /// <inheritdoc cref="VaultState.Unchecked"/>
    public int Unchecked { get; init; }

    /// <summary>Whether the audit log in the regions differs from its backup.</summary>
    public bool IsAuditLogCut { get; init; }

    /// <summary>When a restore test last succeeded; <see langword="null"/> if none has since the start.</summary>
    public DateTimeOffset? RehearsedAt { get; init; }

    /// <inheritdoc cref="VaultKeeper.SinceRehearsal"/>
    public TimeSpan SinceRehearsal { get; init; }

    /// <inheritdoc cref="VaultKeeper.RehearsedWithin"/>
    public TimeSpan RehearsedWithin { get; init; }

    /// <summary>Subscribers whose restore would not match the regions.</summary>
    public int Differing { get; init; }

    /// <inheritdoc cref="VaultKeeper.SinceVerification"/>
    public TimeSpan SinceVerification { get; init; }

    /// <inheritdoc cref="VaultKeeper.VerificationInterval"/>
    public TimeSpan VerificationInterval { get; init; }

    /// <summary>The estimated time of a full restore; zero before the first restore test.</summary>
    public TimeSpan RestoreEstimate { get; init; }

    /// <summary>The time within which a full restore is to serve all phones.</summary>
    public TimeSpan RestoreObjective { get; init; }

    /// <summary>The time since the last successful pruning, or else since the vault was created; zero before the first run.</summary>
    public TimeSpan SincePruning { get; init; }

    /// <inheritdoc cref="PruningCommandLine.Of"/>
    public string PruningCommand { get; init; } = PruningCommandLine.Plain;

    /// <summary>Deleted accounts whose keys are still in the vault after the deadline.</summary>
    public int OverdueErasures { get; init; }

    /// <summary>Whether a check has stopped a pruning, and none has succeeded since.</summary>
    public bool HasPruningFailedCheck { get; init; }

    /// <summary>The ids of the former recovery keys that the last pruning lacked, and that may still open deleted accounts.</summary>
    public IReadOnlyList<string> MissingRecoveryKeys { get; init; } = [];

    /// <inheritdoc cref="VaultState.MissingSecrets"/>
    public IReadOnlyList<string> MissingSecrets { get; init; } = [];

    /// <summary>Reads the facts of this process's vault.</summary>
    public static BackupFacts Of(VaultKeeper keeper, DateTimeOffset now)
    {
        var state = keeper.State;
        return new BackupFacts(keeper.Behind, keeper.Interval, state.Forked.Count, state.Error)
        {
            IsGone = state.IsGone,
            HasCompleted = state.CompleteAt is not null,
            Progress = keeper.Progress,
            PhotoDelay = keeper.PhotoDelay,
            IsInFolder = keeper.IsInFolder,
            IsLocked = keeper.RecoveryKey is not null,
            Damaged = state.Damaged.Count,
            Unsealed = state.Unsealed.Count,
            Postponed = state.Postponed.Count,
            Unexamined = state.Unexamined,
            Unchecked = state.Unchecked,
            IsAuditLogCut = state.Orders is not null,
            RehearsedAt = state.Rehearsals?.LastAt,
            SinceRehearsal = keeper.SinceRehearsal,
            RehearsedWithin = keeper.RehearsedWithin,
            Differing = state.Rehearsals?.Differing.Count ?? 0,
            SinceVerification = keeper.SinceVerification,
            VerificationInterval = keeper.VerificationInterval,
            RestoreEstimate = keeper.RestoreEstimate ?? TimeSpan.Zero,
            RestoreObjective = keeper.Options.RestoreObjective,
            SincePruning = now - (state.Pruning?.Since ?? now),
            PruningCommand = keeper.PruningCommand,
            OverdueErasures = state.Pruning?.OverdueErasures ?? 0,
            HasPruningFailedCheck = state.Pruning is { HasFailedCheck: true },
            MissingRecoveryKeys = state.Pruning?.MissingRecoveryKeys ?? [],
            MissingSecrets = state.MissingSecrets,
        };
    }

    /// <summary>Reads only the lag and the interval from the metrics of a vault process. Its findings cover the rest.</summary>
    /// <returns><see langword="null"/> if the process reports no vault.</returns>
    public static BackupFacts? Parse(string metrics)
    {
        TimeSpan Time(string name) => TimeSpan.FromSeconds(Find(metrics, $"pim_vault_{name}_seconds") ?? 0);

        if (Find(metrics, "pim_vault_behind_seconds") is null || Find(metrics, "pim_vault_interval_seconds") is null)
            return null;
        return new BackupFacts(Time("behind"), Time("interval"), Forked: 0, Error: null)
        {
            HasCompleted = Find(metrics, "pim_vault_completed") != 0,
            PhotoDelay = Time("photo_delay"),
        };
    }

    /// <summary>Returns the first sample of a metric; <see langword="null"/> if there is none, or its value is implausible.</summary>
    public static double? Find(string metrics, string name)
    {
        // A line has the name, optional labels, the value, and an optional time.
        foreach (var line in metrics.AsSpan().EnumerateLines())
        {
            if (!line.StartsWith(name, StringComparison.Ordinal) || line.Length == name.Length || line[name.Length] is not (' ' or '{'))
                continue;
            var value = line[(line.LastIndexOf('}') is var end and >= 0 ? end + 1 : name.Length)..].Trim();
            value = value.IndexOf(' ') is var space and >= 0 ? value[..space] : value;
            var isNumber = double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out var number);
            return isNumber && number is >= 0 and < int.MaxValue ? number : null;
        }

        return null;
    }
}
