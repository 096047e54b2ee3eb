namespace OrleansPim.Tests.Clustering.Storage.Moving.Kinds;

/// <summary>One more, as an event.</summary>
[GenerateSerializer, Alias("OrleansPim.Tests.TallyEvent")]
public sealed class TallyEvent;
