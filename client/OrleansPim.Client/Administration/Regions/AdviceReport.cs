namespace OrleansPim.Client.Administration;

/// <summary>The first piece of advice on the status page.</summary>
/// <param name="Alert">The name of the corresponding alert and its runbook.</param>
/// <param name="Finding">A one-sentence description of the problem.</param>
/// <param name="Step">The next step.</param>
public sealed record AdviceReport(string Alert, string Finding, string Step);
