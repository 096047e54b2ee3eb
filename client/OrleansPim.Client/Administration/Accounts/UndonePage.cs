namespace OrleansPim.Client.Administration;

/// <summary>One batch of the undo of a credential's admin actions.</summary>
/// <param name="Accounts">The accounts, in the order of their ids.</param>
/// <param name="After">The cursor of the next batch; <see langword="null"/> if this is the last.</param>
public sealed record UndonePage(IReadOnlyList<UndoneAccount> Accounts, string? After);
