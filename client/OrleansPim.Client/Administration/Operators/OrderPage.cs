namespace OrleansPim.Client.Administration;

/// <summary>One page of the audit log, newest first.</summary>
/// <param name="Orders">The admin actions.</param>
/// <param name="Earlier">The value to pass as <c>page</c> for earlier actions, or <see langword="null"/> if there are none.</param>
public sealed record OrderPage(IReadOnlyList<OrderFigures> Orders, long? Earlier);
