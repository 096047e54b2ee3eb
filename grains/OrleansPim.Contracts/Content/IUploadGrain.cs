using Orleans.Concurrency;

namespace OrleansPim.Contracts.Content;

/// <summary>The methods of <see cref="ISubscriberGrain"/> for resumable uploads. They throw as that interface documents.</summary>
/// <remarks>A <see cref="PutItem"/> with <see cref="PutItem.Upload"/> finishes an upload.</remarks>
[Alias("pim.IUploadGrain")]
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
public interface IUploadGrain : IGrainWithStringKey
{
    /// <summary>Commits a change of an upload.</summary>
    /// <exception cref="InvalidException">
    /// <see cref="InvalidReason.UploadMissing"/>, <see cref="InvalidReason.UploadOffset"/> or <see cref="InvalidReason.UpgradeNotFinalized"/>, among others.
    /// </exception>
    [Alias("ChangeUpload")]
    Task<UploadResult> ChangeUploadAsync(UploadChange change, CancellationToken cancellationToken);

    /// <summary>Returns a device's uploads that have not expired, from a linearizable read.</summary>
    /// <param name="device">The device.</param>
    /// <param name="key">The key of the only upload to return, or <see langword="null"/> for all.</param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    [Alias("GetUploads"), ReadOnly]
    Task<IReadOnlyList<UploadInfo>> GetUploadsAsync(DeviceId device, string? key, CancellationToken cancellationToken);
}
