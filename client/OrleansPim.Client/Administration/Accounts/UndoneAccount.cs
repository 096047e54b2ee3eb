namespace OrleansPim.Client.Administration;

/// <summary>What the undo of a credential's admin actions did to one account.</summary>
/// <param name="Id">The subscriber's id.</param>
/// <param name="Undone">The steps that were taken, or that a dry run would take.</param>
/// <param name="Left">The actions that stay, each with the reason.</param>
/// <param name="Failure">Why the account could not be finished; <see langword="null"/> if it was. Run the undo again.</param>
public sealed record UndoneAccount(string Id, IReadOnlyList<string> Undone, IReadOnlyList<string> Left, string? Failure);
