namespace OrleansPim.Contracts.Sharing;

/// <summary>
/// Sets whether a read-only recipient gets the reminders of events. It is stored in the owner's ledger, because it changes what the recipient sees.
/// </summary>
/// <param name="Pass">The share and its recipient.</param>
/// <param name="IsOn">Whether events include their reminders.</param>
[GenerateSerializer, Immutable, Alias("pim.SwitchReminders")]
public sealed record SwitchReminders([property: Id(0)] SharePass Pass, [property: Id(1)] bool IsOn) : ShareChange;
