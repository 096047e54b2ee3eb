namespace OrleansPim.Silo.Security.Roles;

/// <summary>The authenticated sender of an admin request.</summary>
/// <param name="Name">The operator's name.</param>
/// <param name="Role">The operator's role.</param>
internal sealed record Caller(string Name, OperatorRole Role)
{
    /// <summary>Whether the caller uses a break-glass token, which can only approve the actions of others.</summary>
    public bool IsSpare { get; init; }

    /// <inheritdoc cref="OperatorEntry.Share"/>
    public int Share { get; init; }

    /// <summary>Whether the caller is a program.</summary>
    public bool IsProgram => Role == OperatorRole.Program;

    /// <summary>The identity of any caller with the node's own token.</summary>
    public static Caller WithNodeToken { get; } = new(OperatorName.OfNodeToken, OperatorRole.Owner);

    /// <summary>Returns the caller of a request.</summary>
    public static Caller Of(HttpContext http) =>
        http.Features.Get<Caller>() ?? throw new InvalidOperationException("The request has no authenticated caller.");
}
