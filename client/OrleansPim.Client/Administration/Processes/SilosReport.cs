using System.Text.Json.Serialization;

namespace OrleansPim.Client.Administration;

/// <summary>The state of a cluster's silos.</summary>
/// <param name="Serving">The number of serving silos.</param>
/// <param name="Expected">The number of expected silos. A dead silo is expected until another replaces it or one of the others is stopped gracefully.</param>
/// <param name="Missing">The missing silos, as far as they are known.</param>
public sealed record SilosReport(int Serving, int Expected, IReadOnlyList<MissingSilo> Missing)
{
    /// <summary>The next step for a missing silo.</summary>
    public const string Step = "Restart the silo. If it was removed on purpose, gracefully restart one of the other silos so that it is no longer expected.";

    /// <summary>Gets whether no silo is missing.</summary>
    [JsonIgnore]
    public bool IsComplete => Serving >= Expected;

    /// <summary>Returns a human-readable summary that lists each missing silo and when it went missing.</summary>
    public string Describe() =>
        $"{Serving} of {Expected} silos are serving."
        + string.Concat(Missing.Select(silo => $" {silo.Host} ({silo.Address}) has been missing since {silo.Since.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC."));
}
