using OrleansPim.Pages;

namespace OrleansPim.Portal.Messages;

/// <summary>The message that the storage is almost full, or that photos were refused for lack of room. Pure.</summary>
/// <param name="words">The subscriber's language and time zone.</param>
/// <param name="info">What the subscriber has now.</param>
/// <param name="notice">The notice.</param>
/// <param name="quota">In bytes.</param>
/// <param name="pages">The gateway's URL, if it is known.</param>
internal sealed class StorageMessage(Words words, SubscriberInfo info, AccountNotice notice, long quota, Uri? pages) : OwnerMessage(words)
{
    public override string Subject => Words[$"storage.{notice.Kind}"];

    public override string Text => string.Join(
        '\n',
        new[]
        {
            Words[$"storage.{notice.Kind}.text", Words.Bytes(info.Bytes), Words.Bytes(quota)],
            Words["storage.advice"],
            pages?.AbsoluteUri,
        }.OfType<string>());

    protected override string Uid => FormattableString.Invariant($"notice-{(int)notice.Kind}-{notice.At.ToUnixTimeMilliseconds()}");

    public static bool IsAlmostFull(SubscriberInfo info, long quota) => info.Bytes * 100 >= quota * AccountNotice.AlmostFullPercent;

    protected override bool MayBeWiped(CollectionId collection) => info.AwaitsData
        || info.MassDeletions.Any(deletion => !deletion.IsSettled && deletion.Collection == collection)
        || (info.Rollback is not null && !info.Collections.Any(one => one.Id == collection && one.ItemCount > 0));
}
