using System.ComponentModel;

namespace OrleansPim.Contracts.Subscribers;

/// <summary>Reads and raises <see cref="CallContext.Purpose"/>, for programs written before 0.6.0. Thread-safe.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class CallPurposes
{
    /// <summary>Gets the purpose of the current flow; <see cref="CallPurpose.Read"/> if none was announced.</summary>
    public static CallPurpose Announced => CallContext.Current.Purpose;

    /// <inheritdoc cref="CallContext.RaisePurpose"/>
    public static void Announce(CallPurpose purpose) => CallContext.RaisePurpose(purpose);
}
