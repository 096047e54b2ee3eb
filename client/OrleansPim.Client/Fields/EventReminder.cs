namespace OrleansPim.Client.Fields;

/// <summary>When an alarm rings.</summary>
/// <param name="MinutesBefore">The minutes before the start or the end; negative after it.</param>
/// <param name="IsFromEnd">Whether the minutes count from the end of an event, or from the due time of a task.</param>
/// <param name="At">A fixed time, which replaces the other two values; usually null.</param>
public sealed record EventReminder(int MinutesBefore, bool IsFromEnd, EventTime? At);
