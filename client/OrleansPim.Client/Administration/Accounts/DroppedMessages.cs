namespace OrleansPim.Client.Administration;

/// <summary>The result of emptying an outbox.</summary>
/// <param name="Id">The subscriber's id.</param>
/// <param name="Messages">The number of waiting messages that were discarded.</param>
public sealed record DroppedMessages(string Id, int Messages);
