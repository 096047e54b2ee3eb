namespace OrleansPim.Silo.Diagnoses;

/// <summary>The condition of a region.</summary>
internal enum DiagnosisKind
{
    /// <summary>The region responds, votes and is not known to lack data.</summary>
    Healthy,

    /// <summary>It contains unknown or orphaned blobs, which are left in place.</summary>
    Strays,

    /// <summary>Its disk is nearly full.</summary>
    FillingUp,

    /// <summary>Its credential expires soon, or a newer one cannot be used.</summary>
    Expiring,

    /// <summary>It has blobs in an offline tier, which cannot be read until they are rehydrated.</summary>
    Archived,

    /// <summary>It votes, but lacks records whose last value the regions cannot determine.</summary>
    Undecided,

    /// <summary>It votes, and lacks something that the others have.</summary>
    Behind,

    /// <summary>It answers much later than the others.</summary>
    Slow,

    /// <summary>It responds, but has not been evaluated yet or is not in the deployment's configuration.</summary>
    WithoutVote,

    /// <summary>It lost data and is being rebuilt.</summary>
    Rebuilding,

    /// <summary>It lost data and has no vote.</summary>
    Quarantined,

    /// <summary>It does not answer.</summary>
    Unreachable,

    /// <summary>Its store is gone.</summary>
    Missing,

    /// <summary>Its store denies access.</summary>
    Denied,

    /// <summary>Its storage is read-only.</summary>
    ReadOnly,

    /// <summary>It has no free space.</summary>
    Full,

    /// <summary>Its file is damaged.</summary>
    Malformed,
}

/// <summary>How kinds of diagnoses are written, and how urgent they are.</summary>
internal static class DiagnosisKinds
{
    /// <summary>The kind's name in reports and logs, in kebab case.</summary>
    public static string Name(this DiagnosisKind kind) => kind switch
    {
        DiagnosisKind.FillingUp => "filling-up",
        DiagnosisKind.WithoutVote => "without-vote",
        DiagnosisKind.ReadOnly => "read-only",
        _ => kind.ToString().ToLowerInvariant(),
    };

    /// <summary>Whether the condition lasts until an operator acts.</summary>
    public static bool NeedsPerson(this DiagnosisKind kind) =>
        kind is DiagnosisKind.Full or DiagnosisKind.Malformed or DiagnosisKind.ReadOnly or DiagnosisKind.Denied or DiagnosisKind.Undecided
            or DiagnosisKind.Archived;
}
