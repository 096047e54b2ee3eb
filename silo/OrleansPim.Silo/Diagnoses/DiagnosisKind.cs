namespace OrleansPim.Silo.Diagnoses;

/// <summary>What ails a region.</summary>
internal enum DiagnosisKind
{
    /// <summary>Nothing: it answers, votes and lacks nothing that is known of.</summary>
    Healthy,

    /// <summary>It holds what no release put there, or what is nobody's; that is left alone.</summary>
    Strays,

    /// <summary>Its disk is nearly full.</summary>
    FillingUp,

    /// <summary>Its credential ends soon, or a newer one cannot be used.</summary>
    Expiring,

    /// <summary>It has blobs in an offline tier, which cannot be read until they are rehydrated.</summary>
    Archived,

    /// <summary>It votes, and lacks records of which the regions cannot tell together what they held.</summary>
    Undecided,

    /// <summary>It votes, and lacks something that the others have.</summary>
    Behind,

    /// <summary>It answers much later than the others.</summary>
    Slow,

    /// <summary>It answers, and was not judged yet or is no region of the configuration.</summary>
    WithoutVote,

    /// <summary>It forgot something, has no vote, and is being refilled.</summary>
    Rebuilding,

    /// <summary>It forgot something and has no vote.</summary>
    Quarantined,

    /// <summary>It does not answer.</summary>
    Unreachable,

    /// <summary>Its store is gone.</summary>
    Missing,

    /// <summary>It refuses us.</summary>
    Denied,

    /// <summary>It lies where nobody may write.</summary>
    ReadOnly,

    /// <summary>It has no room left.</summary>
    Full,

    /// <summary>Its file is damaged.</summary>
    Malformed,
}

/// <summary>How kinds of diagnoses are written, and how urgent they are.</summary>
internal static class DiagnosisKinds
{
    /// <summary>The kind for people and scripts: small letters, and a hyphen between two words.</summary>
    public static string Name(this DiagnosisKind kind) => kind switch
    {
        DiagnosisKind.FillingUp => "filling-up",
        DiagnosisKind.WithoutVote => "without-vote",
        DiagnosisKind.ReadOnly => "read-only",
        _ => kind.ToString().ToLowerInvariant(),
    };

    /// <summary>Whether it stays so until a person does something.</summary>
    public static bool NeedsPerson(this DiagnosisKind kind) =>
        kind is DiagnosisKind.Full or DiagnosisKind.Malformed or DiagnosisKind.ReadOnly or DiagnosisKind.Denied or DiagnosisKind.Undecided
            or DiagnosisKind.Archived;
}
