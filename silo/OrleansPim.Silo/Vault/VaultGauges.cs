using System.Diagnostics.Metrics;
using OrleansPim.Silo.Runtime;
using OrleansPim.Vault.Pruning;

namespace OrleansPim.Silo.Vault;

/// <summary>Shows how far the vault is behind, and how it grows.</summary>
internal sealed class VaultGauges
{
    public VaultGauges(IMeterFactory meters, VaultKeeper keeper, TimeProvider time)
    {
        var meter = meters.Create(SiloMeter.Name);
        meter.CreateObservableGauge(
            "pim.vault.behind", () => keeper.Behind.TotalSeconds, "s", "The maximum age of a change that is not backed up.");
        meter.CreateObservableGauge(
            "pim.vault.photo_delay", () => keeper.PhotoDelay.TotalSeconds, "s", "The part of the lag that concerns only subscribers with waiting photos.");
        meter.CreateObservableGauge(
            "pim.vault.completed", () => keeper.State.CompleteAt is null ? 0 : 1, description: "Whether a backup has completed since the start.");
        meter.CreateObservableGauge("pim.vault.interval", () => keeper.Interval.TotalSeconds, "s", "The time between backup runs.");
        meter.CreateObservableGauge(
            "pim.vault.gone", () => keeper.State.IsGone ? 1 : 0, description: "Whether the vault's storage location is empty or missing.");
        meter.CreateObservableGauge("pim.vault.failing", () => keeper.State.Error is null ? 0 : 1, description: "Whether the last backup run failed.");
        meter.CreateObservableGauge("pim.vault.locked", () => keeper.RecoveryKey is null ? 0 : 1, description: "Whether a recovery key locks the vault.");
        meter.CreateObservableGauge("pim.vault.packs", () => keeper.State.Packs, description: "Usable packs in the vault.");
        meter.CreateObservableGauge("pim.vault.size", () => keeper.State.Bytes, "By", "The total size of the usable packs.");
        meter.CreateObservableGauge("pim.vault.forks", () => keeper.State.Forked.Count, description: "Ledgers that have diverged from the backup.");
        meter.CreateObservableGauge("pim.vault.damaged", () => keeper.State.Damaged.Count, description: "Packs of the vault that are damaged or missing.");
        meter.CreateObservableGauge(
            "pim.vault.unsealed", () => keeper.State.Unsealed.Count, description: "Files in the vault that the vault process did not write.");
        meter.CreateObservableGauge(
            "pim.vault.rehearsal.age", () => keeper.SinceRehearsal.TotalSeconds, "s", "The time since the last successful restore test.");
        meter.CreateObservableGauge(
            "pim.vault.rehearsal.round", () => keeper.RehearsedWithin.TotalSeconds, "s", "The time taken to test the restore of all subscribers.");
        meter.CreateObservableGauge(
            "pim.vault.differing", () => keeper.State.Rehearsals?.Differing.Count ?? 0, description: "Subscribers whose restore would not match the regions.");
        meter.CreateObservableGauge(
            "pim.vault.verification.age", () => keeper.SinceVerification.TotalSeconds, "s", "The longest time for which a pack has not been verified.");
        meter.CreateObservableGauge(
            "pim.vault.verification.interval", () => keeper.VerificationInterval.TotalSeconds, "s", "The time within which every pack is to be verified.");
        meter.CreateObservableGauge(
            "pim.vault.restore.estimate", () => keeper.RestoreEstimate?.TotalSeconds ?? 0, "s", "The estimated time until a full restore serves all phones.");
        meter.CreateObservableGauge(
            "pim.vault.restore.objective", () => keeper.Options.RestoreObjective.TotalSeconds, "s", "The time within which a full restore is to serve all phones.");
        meter.CreateObservableCounter("pim.vault.failures", () => keeper.State.Failures, description: "Backup runs that did not bring the vault up to date.");
        meter.CreateObservableGauge(
            "pim.vault.pruning.age",
            () => Measure(pruning => (time.GetUtcNow() - pruning.Since).TotalSeconds),
            "s",
            "The time since the last successful pruning, or else since the vault was created.");
        meter.CreateObservableGauge(
            "pim.vault.erasures_overdue",
            () => Measure(pruning => pruning.OverdueErasures),
            description: "Accounts that were deleted over 110 days ago, and whose keys are still in the vault.");
        meter.CreateObservableGauge(
            "pim.vault.pruning.check_failed",
            () => Measure(pruning => pruning.HasFailedCheck ? 1 : 0),
            description: "Whether a check has stopped a pruning, and none has succeeded since.");

        IEnumerable<Measurement<double>> Measure(Func<PruningStatus, double> read) => keeper.State.Pruning is { } pruning ? [new(read(pruning))] : [];
    }
}
