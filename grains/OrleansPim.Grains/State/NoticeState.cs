using System.Collections.Immutable;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>The notices to the subscriber: how they are raised, claimed and ended. No restore changes them. Pure.</summary>
/// <remarks>
/// A feature adds <see cref="Raise"/> to the entry that causes a notice, once the upgrade to 0.6.0 is finalized. The summary then says that one is due, the
/// next sign-in tells a gateway, and the first gateway that claims the notice sends it. An account has at most one notice of each kind.
/// </remarks>
internal static class NoticeState
{
    public static ImmutableList<StoredNotice> Apply(ImmutableList<StoredNotice> notices, NoticesChanged change) => notices
        .RemoveAll(notice => change.RemovedKinds.Contains(notice.Kind) || change.Notices.Any(next => next.Kind == notice.Kind))
        .AddRange(change.Notices.Select(Check));

    public static StoredNotice Check(StoredNotice notice) => StoredShape.IsTime(notice.AtUnixMs) ? notice : throw StoredShape.Refuse("notice");

    public static StoredNotice? FindNotice(this SubscriberState state, NoticeKind kind) => state.Notices.Find(notice => notice.Kind == (int)kind);

    /// <summary>The mutation that makes a message due, also if one of this kind was sent before.</summary>
    public static Mutation Raise(SubscriberState state, NoticeKind kind, DateTimeOffset time) =>
        Put(new StoredNotice { Kind = (int)kind, AtUnixMs = time.ToUnixTimeMilliseconds(), UsedBytes = state.Bytes });

    /// <summary>The mutation that forgets a notice. If its message was not sent, it never will be.</summary>
    public static Mutation End(NoticeKind kind) => new() { NoticesChanged = new NoticesChanged { RemovedKinds = { (int)kind } } };

    /// <inheritdoc cref="INoticeGrain.ClaimNoticeAsync"/>
    public static Decision<AccountNotice?> DecideClaim(SubscriberState state, RequestId requestId)
    {
        var claim = FormerEpochs.ToBytes(requestId.Value);
        if (state.Notices.Find(notice => notice.Claim == claim) is { } own)
            return Decision<AccountNotice?>.Nothing(ToContract(own));
        return state.Notices.Find(notice => notice.Claim.IsEmpty) is { } due
            ? Decision<AccountNotice?>.Commit(new EntryContent { Mutations = { Put(new StoredNotice(due) { Claim = claim }) } }, _ => ToContract(due))
            : Decision<AccountNotice?>.Nothing(null);
    }

    private static Mutation Put(StoredNotice notice) => new() { NoticesChanged = new NoticesChanged { Notices = { notice } } };

    private static AccountNotice ToContract(StoredNotice notice) =>
        new(Enum.IsDefined((NoticeKind)notice.Kind) ? (NoticeKind)notice.Kind : NoticeKind.Unknown, StateViews.ToTime(notice.AtUnixMs));
}
