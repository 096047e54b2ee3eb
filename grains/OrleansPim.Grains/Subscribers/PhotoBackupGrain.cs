using OrleansPim.Grains.Items;
using OrleansPim.Grains.Scheduling;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Subscribers;

/// <summary>The part of <see cref="SubscriberGrain"/> that forwards the calls on the state of photo backups, and on notices.</summary>
internal abstract class PhotoBackupGrain : HostedGrain, IPhotoBackupGrain, INoticeGrain
{
    private protected abstract SubscriberScheduler Scheduler { get; }

    private PhotoBackups Backups => new(Scheduler.Context.Subscriber, Scheduler.Context.Changes);

    public Task<IReadOnlyList<PhotoBackup>> GetPhotoBackupsAsync(CancellationToken cancellationToken) => Backups.ListAsync(cancellationToken);

    public Task<bool> NoteRefusedUploadAsync(RefusedUpload upload, CancellationToken cancellationToken) => Backups.NoteAsync(upload, cancellationToken);

    public Task<bool> DismissPhotoBackupAsync(DeviceId device, DeviceId by, CancellationToken cancellationToken) =>
        Backups.DismissAsync(device, by, cancellationToken);

    public Task<AccountNotice?> ClaimNoticeAsync(RequestId requestId, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, DeviceId.Administration);
        var changes = Scheduler.Context.Changes;
        return changes.RunAsync(requestId, DeviceId.Administration, (state, _) => NoticeState.DecideClaim(state, requestId), cancellationToken);
    }
}
