namespace OrleansPim.Client;

/// <summary>The caller to which a client is bound.</summary>
/// <param name="Credential">The credential of every call; <see langword="null"/> for an operator.</param>
/// <param name="IsForPerson">See <see cref="CallContext.IsForPerson"/>.</param>
internal sealed record CallerBinding(CallerCredential? Credential, bool IsForPerson)
{
    /// <summary>An operator, or the service itself.</summary>
    public static CallerBinding Operator { get; } = new(null, IsForPerson: false);

    /// <inheritdoc cref="CallContext.WasJustChecked"/>
    public bool WasJustChecked { get; init; }

    /// <summary>Replaces the caller in the flow of the calling <see langword="async"/> method, so that no outer code can change the rights.</summary>
    public void Enter() =>
        (CallContext.Current with { Credential = Credential, IsForPerson = IsForPerson, WasJustChecked = WasJustChecked, IsBound = true }).Enter();
}
