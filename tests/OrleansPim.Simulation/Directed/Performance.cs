using System.Globalization;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Directed;

/// <summary>Plays a transcript line by line, and so defines its syntax. docs/internals/simulation.md has an example.</summary>
/// <remarks>Another answer than the one written down stops nothing: what a fault of the product leads to is for the checkers to see.</remarks>
internal sealed class Performance(Stage stage)
{
    private readonly Dictionary<string, Actor> _actors = new() { ["first"] = stage.First };
    private readonly Dictionary<string, Task> _unfinished = [];
    private readonly Dictionary<string, NetworkRule> _held = [];
    private readonly Dictionary<int, StoreCopy> _copies = [];
    private BlobKey _stray;
    private string? _otherAnswer;
    private bool _isOver;

    /// <summary>Plays all lines.</summary>
    /// <exception cref="AbandonedException">It went another way.</exception>
    /// <exception cref="FormatException">A line means nothing.</exception>
    public async Task PlayAsync(IEnumerable<string> lines)
    {
        foreach (var line in lines.TakeWhile(_ => !_isOver))
        {
            var parts = line.Split("=>", StringSplitOptions.TrimEntries);
            await StepAsync(parts[0]);
            if (parts is [var step, var expected] && _actors[step.TrimStart('.', ' ').Split(' ')[0]].Answer is var answer && !expected.Split(" or ").Contains(answer))
                _otherAnswer ??= $"'{step}' was answered with '{answer}', not with '{expected}'.";
        }

        if (_otherAnswer is not null)
            throw new AbandonedException(_otherAnswer);
    }

    private Task StepAsync(string step) => step.Split(": ") is [var head, var body] ? StepAsync(head.Split(' '), body) : step.Split(' ') switch
    {
        _ when step is DirectedScenario.FiveRegions or DirectedScenario.Standby => Task.CompletedTask,
        ["the", "end"] => Do(() => _isOver = true),
        [var who, .. var deed, "..."] => Do(() => _unfinished[who] = ActAsync(who, deed)),
        ["...", var who] => _unfinished[who],
        ["until", .. var condition] => stage.UntilAsync(ConditionOf(condition), step),
        ["release", var requests] => Do(_held[requests].Release),
        ["restore", .. var regions] => Do(() => stage.PutBack([.. regions.Select(region => _copies[RegionOf(region)])])),
        [var seconds, "s", "pass"] => stage.PauseAsync(TimeSpan.FromSeconds(double.Parse(seconds, CultureInfo.InvariantCulture))),
        [['r', >= '0' and <= '9'] region, .. var what] => HappenAsync(RegionOf(region), string.Join(' ', what)),
        var words => ActAsync(words[0], words[1..]),
    };

    private Task StepAsync(string[] head, string body) => head switch
    {
        [var who, "->", .. var regions] => Do(() => Hold(_actors[who], regions is ["all"] ? null : [.. regions.Select(RegionOf)], body.Split(", "))),
        ["if", .. var condition] => ConditionOf(condition)() ? StepAsync(body) : Task.CompletedTask,
        ["unless", .. var condition] => RepeatAsync(1, ConditionOf(condition), body),
        [var times, "times"] => RepeatAsync(NumberOf(times), () => false, body),
        [var times, "times,", "unless", .. var condition] => RepeatAsync(NumberOf(times), ConditionOf(condition), body),
        _ => throw Unknown(head),
    };

    private Task ActAsync(string who, string[] deed) => deed switch
    {
        ["starts"] => StartAsync(who, stage.Start()),
        ["starts,", "cut", "from", var region] => StartAsync(who, stage.Start(), RegionOf(region)),
        ["starts", "with", "r3"] => StartAsync(who, stage.StartWithNewcomer()),
        ["starts", "with", "only", .. var regions] => StartAsync(who, stage.Start([.. regions.Select(RegionOf)])),
        ["is", "cut", "from", .. var regions] => Do(() => Array.ForEach(regions, region => stage.Cut(_actors[who], RegionOf(region)))),
        ["reaches", var region] => Do(() => stage.Mend(_actors[who], RegionOf(region))),
        ["dies"] => Do(_actors[who].Process.Gate.Kill),
        ["reads"] => _actors[who].ReadAsync(),
        ["acquires"] => _actors[who].AcquireAsync(),
        ["writes"] => _actors[who].WriteAsync(),
        ["leads"] => _actors[who].LeadAsync(),
        ["continues"] => _actors[who].ContinueAsync(),
        ["ends"] => _actors[who].EndAsync(),
        ["decides"] => _actors[who].DecideAsync(),
        ["begins", "anew"] => _actors[who].BeginAnewAsync(),
        ["inspects"] => _actors[who].InspectAsync(),
        ["reads", "the", "markers"] => _actors[who].Process.Supervisor.ReadMarkersAsync(CancellationToken.None),
        ["looks", "once"] => stage.WitnessAsync(_actors[who], 1),
        ["looks", var times, "times"] => stage.WitnessAsync(_actors[who], NumberOf(times)),
        ["rebuilds"] => _actors[who].RebuildAsync(),
        ["finishes", "its", "rebuild"] => _actors[who].Process.Supervisor.WaitForRebuildAsync(),
        ["orders", "the", "rebuild", "of", .. var regions] =>
            Do(() => Array.ForEach(regions, region => _actors[who].Process.Supervisor.OrderRebuild(new RegionName(region), admits: true))),
        ["quarantines", var region] => stage.QuarantineAsync(_actors[who], RegionOf(region)),
        ["replaces", "r0"] => stage.ReplaceAsync(_actors[who]),
        ["recovers"] => stage.RecoverAsync(_actors[who]),
        _ => throw Unknown([who, .. deed]),
    };

    private Task HappenAsync(int region, string what) => what switch
    {
        "is wiped" => Do(() => stage.Wipe(region)),
        "is lost" => Do(() => stage.Remove(region)),
        "loses its head" => Do(() => stage.Lose(region)),
        "tears its head" => Do(() => stage.Damage(region)),
        "is copied" => Do(() => _copies[region] = stage.Copy(region)),
        "is put back" => Do(() => stage.RollBack(_copies[region])),
        "is put back unseen" => Do(() => stage.RollBackUnseen(_copies[region], isWitnessed: true)),
        "is put back unseen, beyond the witness" => Do(() => stage.RollBackUnseen(_copies[region], isWitnessed: false)),
        "gets its head back" => stage.PutBackAsync(_copies[region]),
        "takes a late raise" => stage.RaiseLateAsync(_copies[region]),
        "forges its head" => Do(() => stage.ForgeRecord(region)),
        "accuses the others" => Do(() => stage.ForgeWitness(region)),
        "replays its head" => Do(() => stage.Replay(_copies[region])),
        "swaps its head with the copy" => Do(() => _copies[region] = stage.Swap(_copies[region])),
        "is honest again" => Do(stage.EndReplay),
        "adds a record of nobody" => Do(() => stage.AddStranger(region)),
        "adds content of nobody" => Do(() => _stray = stage.AddContentOfNobody(region)),
        "lacks that content" => Do(() => stage.EnsureAbsent(_stray, region)),
        _ => throw Unknown([what]),
    };

    private Func<bool> ConditionOf(string[] words) => words switch
    {
        [var count, "of", var requests] => () => _held[requests].Count >= NumberOf(count),
        [_, "of", _, "and", .. var rest] when (ConditionOf(words[..3]), ConditionOf(rest)) is var (one, other) => () => one() && other(),
        [_, "of", _, "or", .. var rest] when (ConditionOf(words[..3]), ConditionOf(rest)) is var (one, other) => () => one() || other(),
        [var who, "has", "finished"] => () => _unfinished[who].IsCompleted,
        [var who, "has", "a", "quorum"] => () => _actors[who].Process.Supervisor.HasQuorum,
        [var region, "holds", "something"] => () => stage.RecordAt(RegionOf(region)) is not null,
        [var region, "holds", "a", "blank"] => () => stage.RecordAt(RegionOf(region)) is { IsBlank: true },
        [var region, "holds", "a", "record"] => () => stage.RecordAt(RegionOf(region)) is { IsBlank: false },
        [var region, "holds", "a", "value"] => () => stage.RecordAt(RegionOf(region))?.Value is not null,
        [var region, "holds", "the", "newest", "value"] => () => stage.RecordAt(RegionOf(region))?.Accepted.Version == stage.Acknowledged,
        _ => throw Unknown(words),
    };

    private Func<NetworkRequest, bool> RequestOf(string what) => what switch
    {
        "list" or "create" or "write" => request => request.Verb == what,
        "anything about head" => request => request.Key == stage.Head,
        "make head" => request => request.IsMaking && request.Key == stage.Head,
        "read head" => Is("read", stage.Head),
        "write head" => Is("write", stage.Head),
        "read marker" => Is("read", StoreMarker.Key),
        "write marker" => Is("write", StoreMarker.Key),
        "read configuration" => Is("read", ConfigurationRegister.Name.Key),
        "write configuration" => Is("write", ConfigurationRegister.Name.Key),
        "write admission" => request => request.Key == ConfigurationRegister.Name.Key && request.Record is { Accepted.Version: > 1 },
        "write relabelled head" => request => request.Key == stage.Head && stage.RecordIn(request) is { } record
            && record.Incarnation != stage.RecordAt(request.Region)?.Incarnation,
        _ => throw Unknown([what]),
    };

    // "write head, held once as late": what is held without a name stays so. What is copied passes, and a second copy is held.
    private void Hold(Actor actor, int[]? regions, string[] body)
    {
        if (body is not [var what, var how] || how.Split(' ') is not [("held" or "copied") and var fate, .. var rest])
            throw Unknown(body);
        var matches = RequestOf(what);
        var rule = stage.Hold(actor, request => regions?.Contains(request.Region) != false && matches(request), rest is ["once", ..] ? 1 : int.MaxValue, fate == "copied");
        if (rest is [.., "as", var name])
            _held.Add(name, rule);
    }

    private Task StartAsync(string who, Actor actor, int? cut = null)
    {
        _actors.Add(who, actor);
        if (cut is { } region)
            stage.Cut(actor, region);
        return actor.InspectAsync();
    }

    private async Task RepeatAsync(int times, Func<bool> isDone, string steps)
    {
        for (var time = 0; time < times && !isDone(); time++)
        {
            foreach (var step in steps.Split("; "))
                await StepAsync(step);
        }
    }

    private static Func<NetworkRequest, bool> Is(string verb, BlobKey key) => request => request.Verb == verb && request.Key == key;

    private static Task Do(Action step)
    {
        step();
        return Task.CompletedTask;
    }

    private static int NumberOf(string word) => int.Parse(word, CultureInfo.InvariantCulture);

    private static int RegionOf(string word) => NumberOf(word[1..]);

    private static FormatException Unknown(string[] words) => new($"In a transcript, '{string.Join(' ', words)}' means nothing.");
}
