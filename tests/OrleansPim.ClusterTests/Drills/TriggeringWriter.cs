using System.Globalization;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Collects a command's output, and pauses the command for an action when it prints a given text.</summary>
/// <param name="triggers">The texts and their actions, in the expected order. Each runs once.</param>
internal sealed class TriggeringWriter(params (string Text, Func<Task> Action)[] triggers) : StringWriter(CultureInfo.InvariantCulture)
{
    private int _next;

    public override void Write(string? value)
    {
        base.Write(value);
        if (_next < triggers.Length && value?.Contains(triggers[_next].Text, StringComparison.Ordinal) == true)
            Task.Run(triggers[_next++].Action).GetAwaiter().GetResult();
    }
}
