using System.Text.Json.Nodes;
using OrleansPim.Drills.Catalog;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>A drill of the catalogue with less time, as a file of its own: what it breaks and what must hold is the same.</summary>
/// <remarks>How fast is measured where nothing else runs; here a whole machine may stand still. So the limits of time are wide.</remarks>
internal static class ShortDrill
{
    private const int Leeway = 4;
    private const int EnoughWrites = 20;
    private const int PauseMilliseconds = 600;

    /// <summary>Writes it.</summary>
    /// <param name="folder">Where.</param>
    /// <param name="name">Which drill.</param>
    /// <param name="seconds">How long the fault lasts.</param>
    /// <param name="subscribers">A smaller crowd, for drills that have one.</param>
    /// <returns>The file.</returns>
    public static string Write(TemporaryFolder folder, string name, int seconds, int? subscribers = null)
    {
        var drill = JsonNode.Parse(DrillCatalog.Text(name))!.AsObject();
        var (steady, criteria) = (drill["steadyState"]!.AsObject(), drill["criteria"]!.AsObject());
        steady["seconds"] = 2;
        steady["minimumAcknowledgedPerSecond"] = 1;
        drill["injection"]!["seconds"] = seconds;
        drill["monitoring"]!.AsObject().Remove("holdSeconds");
        if (subscribers is not null)
            drill["injection"]!["subscribers"] = subscribers;
        Widen(drill["abort"]!.AsObject(), "withoutAcknowledgementSeconds");
        foreach (var limit in criteria.Select(criterion => criterion.Key).Where(IsOfTime).ToList())
            Widen(criteria, limit);
        if (criteria["minimumAnsweredDuring"] is { } share)
            criteria["minimumAnsweredDuring"] = 1 - (Leeway * (1 - share.GetValue<double>()));

        var path = Path.Combine(folder.Path, $"{name}.drill");
        File.WriteAllText(path, drill.ToJsonString());
        return path;
    }

    /// <summary>Changes a drill's file.</summary>
    public static void Edit(string file, Action<JsonObject> change)
    {
        var drill = JsonNode.Parse(File.ReadAllText(file))!.AsObject();
        change(drill);
        File.WriteAllText(file, drill.ToJsonString());
    }

    /// <summary>Lets the fault end as soon as the drill has its evidence. Its duration is then only the limit.</summary>
    public static void EndOnEvidence(string file) => Edit(file, drill => drill["injection"]!["enoughWrites"] = EnoughWrites);

    /// <summary>Slows the devices down, for a drill that mostly waits for timers and process starts.</summary>
    public static void Pace(string file) => Edit(file, drill => drill["steadyState"]!["pauseMilliseconds"] = PauseMilliseconds);

    /// <summary>Requires only that the expressions of the drill's alerts become true. <c>alerts.test.yaml</c> checks their <c>for</c> clauses.</summary>
    public static void AcceptPendingAlerts(string file) => Edit(file, drill =>
    {
        drill.Add("pendingAlerts", drill["alerts"]!.DeepClone());
        drill["alerts"] = new JsonArray();
    });

    private static bool IsOfTime(string criterion) =>
        criterion.EndsWith("Seconds", StringComparison.Ordinal) || criterion.EndsWith("Milliseconds", StringComparison.Ordinal);

    private static void Widen(JsonObject limits, string name)
    {
        if (limits[name] is { } limit)
            limits[name] = Leeway * limit.GetValue<int>();
    }
}
