namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary>The doctor's advice for a full restore that is unfinished.</summary>
internal static class RestoreVerdicts
{
    private static readonly Step Start = new(Triage.StartText);

    /// <summary>For a restore that was interrupted, or still runs.</summary>
    public static Verdict Resume(string restore, Step again) => new(
        VerdictKind.ResumeRestore,
        "A full restore is unfinished, so some subscribers, photos or history are not restored yet.",
        [new("Unless it is still running, resume it:", restore), Start, again])
    {
        Loses = StepLoss.NewerThanBackup,
        Loss = "Only what the vault lacks. The changes since the restore began are kept.",
    };

    /// <summary>For a restore that lacks data after it has gone through the vault. Resuming it would change nothing.</summary>
    public static Verdict GiveUp(string repair, Step again) => new(
        VerdictKind.ResumeRestore,
        "A full restore is unfinished, because the vault lacks some photos or history.",
        [Start, new("Only if no copy of the vault has them, accept their loss:", "pim vault give-up"), again])
    {
        Safer = $"First look for a copy of the vault. Put its intact packs back and run `{repair}`, or name the copy with --vault.",
        Loses = StepLoss.NewerThanBackup,
        Loss = "The photos and history that `pim vault missing` lists.",
    };
}
