using System.Diagnostics.Metrics;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Vault;

/// <summary>Shows how far the vault is behind, and how it grows.</summary>
internal sealed class VaultGauges
{
    public VaultGauges(IMeterFactory meters, VaultKeeper keeper)
    {
        var meter = meters.Create(SiloMeter.Name);
        meter.CreateObservableGauge(
            "pim.vault.behind", () => keeper.Behind.TotalSeconds, "s", "How old the oldest change may be that is not in the vault.");
        meter.CreateObservableGauge("pim.vault.interval", () => keeper.Interval.TotalSeconds, "s", "The time between two runs.");
        meter.CreateObservableGauge("pim.vault.gone", () => keeper.State.IsGone ? 1 : 0, description: "Whether nothing is left where the vault was.");
        meter.CreateObservableGauge("pim.vault.failing", () => keeper.State.Error is null ? 0 : 1, description: "Whether its last run failed.");
        meter.CreateObservableGauge("pim.vault.packs", () => keeper.State.Packs, description: "Packs of the vault that can be used.");
        meter.CreateObservableGauge("pim.vault.size", () => keeper.State.Bytes, "By", "The bytes of those packs.");
        meter.CreateObservableGauge("pim.vault.forks", () => keeper.State.Forked.Count, description: "Ledgers that do not continue what the vault has.");
        meter.CreateObservableGauge("pim.vault.damaged", () => keeper.State.Damaged.Count, description: "Packs of the vault that are damaged or missing.");
        meter.CreateObservableGauge("pim.vault.unsealed", () => keeper.State.Unsealed.Count, description: "Files that somebody else than the vault's own process has added to it.");
        meter.CreateObservableGauge(
            "pim.vault.rehearsal.age", () => keeper.SinceRehearsal.TotalSeconds, "s", "How long ago a restore from the vault was rehearsed with success.");
        meter.CreateObservableGauge(
            "pim.vault.rehearsal.round", () => keeper.RehearsedWithin.TotalSeconds, "s", "Within how long the restore of everybody was rehearsed.");
        meter.CreateObservableGauge(
            "pim.vault.differing", () => keeper.State.Rehearsals?.Differing.Count ?? 0, description: "Subscribers who would not come back from the vault as they are in the regions.");
        meter.CreateObservableCounter("pim.vault.failures", () => keeper.State.Failures, description: "Runs that did not bring the vault up to date.");
    }
}
