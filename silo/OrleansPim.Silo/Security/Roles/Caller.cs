namespace OrleansPim.Silo.Security.Roles;

/// <summary>Who sent a request to the administration, as its token proves.</summary>
/// <param name="Name">The person's name.</param>
/// <param name="Role">What the person may do.</param>
internal sealed record Caller(string Name, OperatorRole Role)
{
    /// <summary>Whether it is the spare token, which only approves what others order.</summary>
    public bool IsSpare { get; init; }

    /// <inheritdoc cref="OperatorEntry.Share"/>
    public int Share { get; init; }

    /// <summary>Whether the caller is a program.</summary>
    public bool IsProgram => Role == OperatorRole.Program;

    /// <summary>Whoever has the node's own token.</summary>
    public static Caller WithNodeToken { get; } = new(OperatorName.OfNodeToken, OperatorRole.Owner);

    /// <summary>Who sent this request.</summary>
    public static Caller Of(HttpContext http) =>
        http.Features.Get<Caller>() ?? throw new InvalidOperationException("The request has no authenticated caller.");
}
