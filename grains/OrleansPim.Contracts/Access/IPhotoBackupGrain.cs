using Orleans.Concurrency;

namespace OrleansPim.Contracts.Access;

/// <summary>The methods of <see cref="ISubscriberGrain"/> for the state of the devices' photo backups. They throw as that interface documents.</summary>
/// <remarks>Nothing is recorded until the upgrade to 0.6.0 is finalized.</remarks>
[Alias("pim.IPhotoBackupGrain")]
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
public interface IPhotoBackupGrain : IGrainWithStringKey
{
    /// <summary>Returns the backups of the devices that have uploaded a photo or video, or have tried to, ordered by device.</summary>
    [Alias("GetPhotoBackups"), ReadOnly]
    Task<IReadOnlyList<PhotoBackup>> GetPhotoBackupsAsync(CancellationToken cancellationToken);

    /// <summary>Lists a file as refused, unless it is listed or stored already. Safe to repeat.</summary>
    /// <remarks>A change that a limit refuses is listed without this call.</remarks>
    /// <returns>Whether the report has changed anything.</returns>
    [Alias("NoteRefusedUpload")]
    Task<bool> NoteRefusedUploadAsync(RefusedUpload upload, CancellationToken cancellationToken);

    /// <summary>Empties a device's list of refused files, and accepts that its backup has stopped, until its next upload. Safe to repeat.</summary>
    /// <param name="device">The device whose backup it is.</param>
    /// <param name="by">The signed-in device that asks.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns><see langword="false"/> if there is no such device.</returns>
    [Alias("DismissPhotoBackup")]
    Task<bool> DismissPhotoBackupAsync(DeviceId device, DeviceId by, CancellationToken cancellationToken);

    /// <summary>Sends one notice for each device whose backup has stopped, unless that stop was reported before. Only for operators. Safe to repeat.</summary>
    /// <returns>Whether a stop was reported.</returns>
    [Alias("ReportStoppedBackups")]
    Task<bool> ReportStoppedBackupsAsync(CancellationToken cancellationToken);

    /// <summary>Finds a file of the photo folders by the number under which backup apps know it.</summary>
    /// <returns><see langword="null"/> if no file has that number.</returns>
    [Alias("FindPhotoByNumber"), ReadOnly]
    Task<Item?> FindPhotoByNumberAsync(long number, CancellationToken cancellationToken);
}
