using System.Globalization;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>What is left of an erased account, so that its id is never used again. Pure.</summary>
internal static class ErasedAccounts
{
    /// <summary>How long after its deletion an account can return.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromDays(30);

    /// <summary>Whether an account is past its grace, and has more than its id.</summary>
    public static bool IsDue(SubscriberState state, DateTimeOffset now) =>
        state is { Stored.Deletion: { IsErased: false } deletion, ItemCount: 0 } && StateViews.ToTime(deletion.AtUnixMs) + Grace < now;

    /// <summary>Returns the minimal record of a deleted account. It copies only listed fields, so that a new field is erased by default.</summary>
    /// <remarks>The epochs keep high-water marks valid. The hashes of identities keep these people from linking the next account with the number.</remarks>
    public static StoredSubscriber RecordOf(StoredSubscriber deleted, SubscriberId id)
    {
        var record = new StoredSubscriber
        {
            Epoch = deleted.Epoch,
            FormerLives = { deleted.FormerLives },
            Recovery = deleted.Recovery,
            BornUnixMs = deleted.Deletion.AtUnixMs,
            Deletion = new StoredAccountDeletion { AtUnixMs = deleted.Deletion.AtUnixMs, BeforeSequence = deleted.Deletion.BeforeSequence, IsErased = true },
        };
        if (deleted.Access?.Provider is { Subject.IsEmpty: false } link)
            record.Access = new StoredAccess { Provider = new StoredProviderLink { Subject = link.Subject } };
        if (deleted.Terms is not { } terms)
            return record;
        record.Terms = new StoredTerms { Generation = terms.Generation, IsRecycled = terms.IsRecycled, FormerHolder = terms.FormerHolder };
        var isNumberInId = id.Value.Split('.')[0] == terms.Number;
        if (terms.HasNumber && !isNumberInId)
            record.Terms.Number = string.Empty;
        return record;
    }

    /// <summary>Returns the minimal record of an account of which a restore knows only the id.</summary>
    public static StoredSubscriber RecordOf(SubscriberId id, Guid epoch, DateTimeOffset deletedAt)
    {
        var deleted = new StoredSubscriber
        {
            Epoch = FormerEpochs.ToBytes(epoch),
            Deletion = new StoredAccountDeletion { AtUnixMs = deletedAt.ToUnixTimeMilliseconds() },
        };
        var isSuccessor = id.Value.Split('.') is [var number, _] && PhoneNumbers.IsValid(number);
        if (isSuccessor && int.TryParse(id.Value.Split('.')[1], NumberStyles.None, CultureInfo.InvariantCulture, out var generation))
            deleted.Terms = new StoredTerms { Generation = generation };
        return RecordOf(deleted, id);
    }
}
