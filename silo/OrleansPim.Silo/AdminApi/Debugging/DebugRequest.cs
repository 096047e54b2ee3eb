using System.Text.RegularExpressions;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;

namespace OrleansPim.Silo.AdminApi.Debugging;

/// <summary>What an operator asks of a process. It travels between processes as JSON, so that versions can add members.</summary>
/// <param name="Operation">What to do.</param>
/// <param name="Level">The log level to set.</param>
/// <param name="Category">The prefix of the log categories that get the level.</param>
/// <param name="Minutes">How long the level applies.</param>
internal sealed partial record DebugRequest(DebugOperation Operation, string Level = "", string Category = "", int Minutes = 0)
{
    /// <summary>Returns the request if its arguments are valid.</summary>
    /// <exception cref="InvalidException">They are not.</exception>
    public DebugRequest Checked()
    {
        var mistake = Operation != DebugOperation.SetLogLevel ? null
            : !LogLevelOverride.Levels.Contains(Level) ? $"The level must be one of: {string.Join(", ", LogLevelOverride.Levels)}."
            : !CategoryPrefix().IsMatch(Category) ? "The category must be the start of a log category, such as OrleansPim.Grains or Orleans.Runtime."
            : Minutes is < 1 or > LogLevelOverride.MaximumMinutes ? $"The duration must be 1 to {LogLevelOverride.MaximumMinutes} minutes."
            : null;
        return mistake is null ? this : throw new InvalidException(InvalidReason.Limit, mistake);
    }

    [GeneratedRegex(@"^(Orleans|Microsoft|System)[A-Za-z0-9.]{0,150}\z")]
    private static partial Regex CategoryPrefix();
}

/// <summary>The operations of a <see cref="DebugRequest"/>. Other versions read the numbers.</summary>
internal enum DebugOperation
{
    GetLogLevel = 0,
    SetLogLevel = 1,
    ResetLogLevel = 2,
    Collect = 3,
}
