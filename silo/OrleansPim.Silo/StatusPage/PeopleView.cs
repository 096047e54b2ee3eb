namespace OrleansPim.Silo.StatusPage;

/// <summary>The state of two-person approval, for the status page.</summary>
/// <param name="NeedsTwo">Whether two-person approval is active.</param>
/// <param name="Waiting">The number of pending approval requests.</param>
internal sealed record PeopleView(bool NeedsTwo, int Waiting)
{
    /// <summary>The break-glass tokens that were used and are still valid.</summary>
    public IReadOnlyList<string> OpenSpares { get; init; } = [];
}
