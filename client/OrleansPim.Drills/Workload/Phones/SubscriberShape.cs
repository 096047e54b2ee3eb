namespace OrleansPim.Drills.Workload.Phones;

/// <summary>What a sample subscriber holds. The defaults are those of a typical one.</summary>
/// <param name="Contacts">Imported contacts; at least 1.</param>
/// <param name="Events">Imported events; at least 1.</param>
/// <param name="Changes">Single changes after the import.</param>
internal sealed record SubscriberShape(int Contacts = 500, int Events = 1_000, int Changes = 60);
