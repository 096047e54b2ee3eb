using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Decides whether an import continues after a failure.</summary>
internal static class ImportFailure
{
    /// <summary>Whether only one item or collection was refused, which the import reports and skips.</summary>
    /// <remarks>A revoked credential, a deleted or suspended account, or a lack of memory ends the whole import.</remarks>
    public static bool IsOfItem(Exception failure) => !ImportMemory.IsRefusal(failure)
        && failure is HttpRefusal
            or InvalidException { Reason: not (InvalidReason.CredentialRevoked or InvalidReason.AccountDeleted or InvalidReason.AccountSuspended) };
}
