using System.Text.Json.Nodes;
using OrleansPim.Drills.Catalog;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>A drill of the catalogue with less time, as a file of its own: what it breaks and what must hold is the same.</summary>
/// <remarks>How fast is measured where nothing else runs; here a whole machine may stand still. So the limits of time are wide.</remarks>
internal static class ShortDrill
{
    private const int Leeway = 4;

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

    private static bool IsOfTime(string criterion) => criterion.EndsWith("Seconds", StringComparison.Ordinal) || criterion.EndsWith("Milliseconds", StringComparison.Ordinal);

    private static void Widen(JsonObject limits, string name)
    {
        if (limits[name] is { } limit)
            limits[name] = Leeway * limit.GetValue<int>();
    }
}
