using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Items;

/// <summary>When the subscriber is told that the storage is almost full or refuses photos: once, until room has been made. Pure.</summary>
/// <remarks>
/// A change compares the state before it with the notices, so a restore or a new plan takes effect with the next change. A notice ends only after a tenth
/// of the quota has been freed, so that deleting and adding one photo sends nothing.
/// </remarks>
internal static class StorageNotices
{
    /// <summary>The mutations that go with an accepted request.</summary>
    /// <param name="state">The state before the request.</param>
    /// <param name="request">The request.</param>
    /// <param name="havePhotosRoom">Whether it stores a photo, and no file remains that was refused for lack of room.</param>
    /// <param name="time">The time of the entry.</param>
    public static IEnumerable<Mutation> Follow(SubscriberState state, ChangeRequest request, bool havePhotosRoom, DateTimeOffset time)
    {
        if (state.QuotaOr(request.Quota) is not { } quota)
            yield break;
        var (level, margin) = ((long)((Int128)quota * AccountNotice.AlmostFullPercent / 100), quota / 10);
        var (known, hasRoom) = (state.FindNotice(NoticeKind.StorageAlmostFull), state.Bytes < level - margin);
        if ((known is null || hasRoom) && request.Changes.Any(IsAboveLevel))
            yield return NoticeState.Raise(state, NoticeKind.StorageAlmostFull, time);
        else if (known is not null && hasRoom)
            yield return NoticeState.End(NoticeKind.StorageAlmostFull);
        if (state.FindNotice(NoticeKind.PhotosRefused) is { } refused && (havePhotosRoom || state.Bytes <= refused.UsedBytes - margin))
            yield return NoticeState.End(NoticeKind.PhotosRefused);

        bool IsAboveLevel(Change change) =>
            change is not (DeleteItem or DeleteCollection) && state.Bytes + (change is PutItem put ? put.Content?.Length ?? put.Body!.Length : 0) > level;
    }

    /// <summary>The mutations that go with a refused file.</summary>
    public static IEnumerable<Mutation> Follow(SubscriberState state, RefusedUpload upload, DateTimeOffset time) =>
        upload.Reason == RefusedFileReason.NoRoom && state.FindNotice(NoticeKind.PhotosRefused) is null
            ? [NoticeState.Raise(state, NoticeKind.PhotosRefused, time)]
            : [];
}
