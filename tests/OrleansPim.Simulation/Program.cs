using System.Globalization;
using OrleansPim.Replication;
using OrleansPim.Simulation;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Mutants;

CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;
LogAlias.UseKnownKey();
if (RunSettings.Read(args) is not { } settings)
{
    Console.Error.WriteLine(RunSettings.Usage);
    return 2;
}

if (settings.ChecksMutants)
    return new MutantBuild(Console.Out).Check();

if (settings.IsTraced && !settings.TriesMutants)
{
    var result = settings.ScenarioOf is { } mutant
        ? MutantTrial.RunScenarioOf(mutant, settings.FirstSeed, settings.Limits, isTraced: true)
        : SeedResult.Run(settings.FirstSeed, isTraced: true, settings.Limits);
    result.World.Trace.ForEach(Console.WriteLine);
    Console.WriteLine($"digest {result.Digest:x16} after {result.Steps} steps: {result.Violation?.Message ?? "nothing was violated"}");
    return result.Violation is null ? 0 : 1;
}

if (settings.HashedSeeds.Count > 0)
{
    IdentityTrial.PrintHashes(settings.HashedSeeds, Console.Out);
    return 0;
}

if (settings.ComparesProcesses)
{
    var (equal, different) = IdentityTrial.Run(settings, Console.Out);
    Console.WriteLine($"{equal} passed, {different} failed");
    return different == 0 && equal > 0 ? 0 : 1;
}

if (settings.TriesMutants)
{
    var trial = new MutantTrial(settings, Console.Out);
    if (!trial.IsPossible)
        return new MutantBuild(Console.Out).Run(args);
    var (caught, failures) = trial.Run();
    Console.WriteLine($"{caught} passed, {failures} failed");
    return failures == 0 && caught > 0 ? 0 : 1;
}

var (wrong, difference) = CheckerTrial.Run(settings.FirstSeed);
Console.WriteLine($"checker: {CheckerTrial.Histories} small histories, {wrong} of them wrong: {difference ?? "agrees with the reference on all"}");
var regressions = settings.RunsRegressions ? RegressionSeeds.Run(Console.Out) : default;
var (passed, failed) = new SeedLoop(settings, Console.Out).Run();
failed += regressions.Failed + (difference is null ? 0 : 1);
Console.WriteLine($"{passed + regressions.Passed} passed, {failed} failed");
return failed == 0 ? 0 : 1;
