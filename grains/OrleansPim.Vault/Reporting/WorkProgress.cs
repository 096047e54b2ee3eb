namespace OrleansPim.Vault.Reporting;

/// <summary>Records the current step of long work for operators. No decision depends on it.</summary>
/// <remarks>Changes must be sequential. Any thread may read <see cref="Current"/>.</remarks>
internal sealed class WorkProgress(TimeProvider time)
{
    private volatile WorkStep? _step;

    /// <summary>The running step; <see langword="null"/> if there is none.</summary>
    public WorkStep? Current => _step;

    /// <summary>Begins a step, which ends the previous one.</summary>
    /// <param name="label">What the step counts, such as "Packs read".</param>
    /// <param name="total">An estimate of the whole amount; 0 if it is unknown.</param>
    public void Begin(string label, long total) => _step = new WorkStep(label, time.GetTimestamp(), Done: 0, total);

    /// <summary>Begins or continues a step that takes several runs, and ends it if nothing is left.</summary>
    /// <param name="label">What the step counts.</param>
    /// <param name="left">The amount that is still to be done.</param>
    public void Continue(string label, long left)
    {
        if (left == 0)
            End();
        else if (_step is { } step)
            _step = step with { Total = step.Done + left };
        else
            Begin(label, left);
    }

    /// <summary>Adds to the amount done.</summary>
    public void Add(long done)
    {
        if (_step is { } step)
            _step = step with { Done = step.Done + done };
    }

    /// <summary>Replaces the amount done by a fraction of the total, from 0 to 1.</summary>
    public void SetFraction(double fraction)
    {
        if (_step is { } step)
            _step = step with { Done = (long)(fraction * step.Total) };
    }

    /// <summary>Ends the step.</summary>
    public void End() => _step = null;
}

/// <summary>How far one step has come.</summary>
/// <param name="Label">What the step counts.</param>
/// <param name="StartedAt">The timestamp of its start.</param>
/// <param name="Done">The amount so far.</param>
/// <param name="Total">An estimate of the whole amount; 0 if it is unknown.</param>
internal sealed record WorkStep(string Label, long StartedAt, long Done, long Total);
