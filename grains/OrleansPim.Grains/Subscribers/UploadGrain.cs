using OrleansPim.Grains.Items;

namespace OrleansPim.Grains.Subscribers;

/// <summary>The part of <see cref="SubscriberGrain"/> that forwards the calls of resumable uploads.</summary>
internal abstract class UploadGrain : SchedulingGrain, IUploadGrain
{
    private protected abstract UploadChanges Uploads { get; }

    public Task<UploadResult> ChangeUploadAsync(UploadChange change, CancellationToken cancellationToken) => Uploads.RunAsync(change, cancellationToken);

    public Task<IReadOnlyList<UploadInfo>> GetUploadsAsync(DeviceId device, string? key, CancellationToken cancellationToken) =>
        Uploads.ReadAsync(device, key, cancellationToken);
}
