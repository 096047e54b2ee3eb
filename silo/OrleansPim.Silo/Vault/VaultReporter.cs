using OrleansPim.Client.Administration;

namespace OrleansPim.Silo.Vault;

/// <summary>Builds the report of the vault for the admin API and the status page.</summary>
internal static class VaultReporter
{
    public static VaultReport Describe(VaultKeeper keeper, VaultState state) => new(
        keeper.Place, state.CompleteAt, Round(keeper.Behind), state.Packs, state.Bytes, state.Subscribers, state.Error,
        state.Damaged, state.Forked, state.Postponed)
    {
        SecondsOfPhotoDelay = Round(keeper.PhotoDelay),
        WaitingForPhotos = state.Waiting,
        Unchecked = state.Unchecked,
        Unexamined = state.Unexamined,
        Progress = keeper.Progress,
        RecoveryKey = keeper.RecoveryKey,
        AbandonedForks = state.AbandonedForks,
        Unsealed = state.Unsealed,
        Gone = state.IsGone,
        Orders = state.Orders,
        Rehearsed = state.Rehearsals?.Last,
        SecondsSinceRehearsal = Round(keeper.SinceRehearsal),
        EverybodyRehearsed = state.Rehearsals?.CompleteSince is not null,
        SecondsOfRound = Round(keeper.RehearsedWithin),
        SecondsSinceVerification = state.VerifiedSince is null ? null : Round(keeper.SinceVerification),
        SecondsOfVerificationInterval = Round(keeper.VerificationInterval),
        SecondsToRestore = keeper.RestoreEstimate is { } estimate ? Round(estimate) : null,
        SecondsOfRestoreObjective = Round(keeper.Options.RestoreObjective),
        RestoreCores = keeper.RestoreCapacity.Cores,
        RestoreShards = keeper.RestoreCapacity.Shards,
        BaseShare = state.RestoreWork?.BaseShare,
        Accepted = state.Accepted.ToDictionary(fork => fork.Key, fork => $"{fork.Value.At.UtcDateTime:yyyy-MM-dd HH:mm} UTC: {fork.Value.Reason}"),
        Differing = state.Rehearsals?.Differing ?? new Dictionary<string, string>(),
    };

    private static double Round(TimeSpan time) => Math.Round(time.TotalSeconds, 1);
}
