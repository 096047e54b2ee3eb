namespace OrleansPim.Client.Administration;

/// <summary>The result of a resync for one subscriber.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="Sequence">The entry of the resync. Devices whose last sync was before it fetch everything again.</param>
public sealed record ResyncReport(string Id, long Sequence);
