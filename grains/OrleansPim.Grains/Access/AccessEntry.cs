using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Builds the ledger entries that change one-time links, recovery codes, signed-out devices or failed sign-ins. Pure.</summary>
/// <remarks>This data is part of the account record. Older versions preserve it as unknown fields, and restores do not change it.</remarks>
internal static class AccessEntry
{
    /// <summary>The mutation that stores a change.</summary>
    public static Mutation Change(SubscriberState state, Action<StoredAccess> change) => Replace(state, subscriber => change(subscriber.Access));

    /// <summary>The mutation that stores a change of any part of the record, whose <see cref="StoredSubscriber.Access"/> is then never null.</summary>
    public static Mutation Replace(SubscriberState state, Action<StoredSubscriber> change)
    {
        var subscriber = AccountRecord.Copy(state);
        subscriber.Access ??= new StoredAccess();
        change(subscriber);
        AccountRecord.TrimAccess(subscriber.Access);
        return AccountRecord.Replace(subscriber);
    }

    /// <summary>Commits a change of the access data, with further mutations in the same entry.</summary>
    public static Decision<TResult> Commit<TResult>(SubscriberState state, TResult result, Action<StoredAccess> change, params Mutation[] others) =>
        Commit(result, [Change(state, change), .. others]);

    /// <summary>Commits mutations as one entry.</summary>
    public static Decision<TResult> Commit<TResult>(TResult result, IEnumerable<Mutation> mutations) => Decision<TResult>.Commit(
        new EntryContent { Result = new RequestResult { Kind = RequestKind.Access }, Mutations = { mutations } }, _ => result);
}
