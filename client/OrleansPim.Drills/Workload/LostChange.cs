namespace OrleansPim.Drills.Workload;

/// <summary>An acknowledged change that is missing.</summary>
/// <param name="Subscriber">The subscriber's id.</param>
/// <param name="Item">The contact's name.</param>
/// <param name="Change">The version and id of the lost write.</param>
/// <param name="Found">The value that was read instead.</param>
internal sealed record LostChange(string Subscriber, string Item, string Change, string Found);
