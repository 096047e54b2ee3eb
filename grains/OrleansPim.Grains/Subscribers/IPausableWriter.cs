namespace OrleansPim.Grains.Subscribers;

/// <summary>Pauses a busy subscriber's writes, so that the garbage collector can commit. A silo before 0.5.0 rejects the call.</summary>
[Alias("pim.PausableWriter")]
internal interface IPausableWriter : IGrainWithStringKey
{
    /// <summary>Delays the activation's next commit. Returns at once, and loads nothing.</summary>
    [Alias("Pause"), ResponseTimeout("00:00:02")]
    Task PauseAsync(TimeSpan duration, CancellationToken cancellationToken);
}
