using System.Numerics;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;

namespace OrleansPim.Grains.Holds;

/// <summary>Decides how to answer a sync token whose signature cannot be verified. Pure.</summary>
/// <remarks>
/// <para>
/// After a total loss the signing key is new too, so a valid old token looks forged. Refusing it is dangerous: the phone would list the empty collection and
/// delete the last copy. The only evidence is the mark that the token claims. <see cref="Sync.SyncAnswers"/> places the hold only after a change of the key
/// or a declared total loss. The cases, by the mark's epoch:
/// </para>
/// <list type="number">
/// <item>The current epoch: hold if the mark is ahead of the ledger, and otherwise refuse.</item>
/// <item>An abandoned epoch: send all items if the mark is beyond the last common entry, and otherwise refuse.</item>
/// <item>Nearly the current epoch: the token is garbled, so refuse.</item>
/// <item>
/// An unknown epoch: hold if the account is nearly empty, because it may have been provisioned again after a loss. Otherwise send all items: the token
/// probably comes from a previous service, whose items were imported.
/// </item>
/// </list>
/// </remarks>
internal static class UnprovenToken
{
    /// <summary>An account with this many items is never nearly empty.</summary>
    public const int SettledItems = 100;

    /// <summary>An account is also not nearly empty if it has any items, and at least one for every this many entries that the mark claims.</summary>
    public const int ChangesPerItem = 10;

    // Two random epochs differ in 61 bits on average, and practically never in so few. One garbled character changes at most six.
    private const int GarbledBits = 24;

    /// <summary>Returns the verdict on a token.</summary>
    /// <param name="state">The subscriber's state.</param>
    /// <param name="mark">The position that the token claims.</param>
    public static TokenVerdict Evaluate(SubscriberState state, LedgerSighting mark)
    {
        if (mark.Epoch == state.Epoch)
            return mark.Sequence > state.Sequence ? TokenVerdict.Hold : TokenVerdict.Refuse;
        if (FormerEpochs.LastCommon(state, mark.Epoch) is { } common)
            return mark.Sequence > common ? TokenVerdict.SendAll : TokenVerdict.Refuse;
        if (IsGarbled(state.Epoch, mark.Epoch))
            return TokenVerdict.Refuse;
        return MayHaveLostEverything(state, mark) ? TokenVerdict.Hold : TokenVerdict.SendAll;
    }

    // The first entry only creates the collections, so a mark of 1 proves no item. Once an unrelated epoch was abandoned, further ones cause no hold.
    private static bool MayHaveLostEverything(SubscriberState state, LedgerSighting mark) =>
        mark.Sequence > 1
        && state.ItemCount < Math.Clamp(mark.Sequence / ChangesPerItem, 1, SettledItems)
        && !FormerEpochs.HasUnrelated(state);

    private static bool IsGarbled(Guid epoch, Guid other) =>
        epoch.ToByteArray().Zip(other.ToByteArray(), static (left, right) => BitOperations.PopCount((uint)(left ^ right))).Sum() <= GarbledBits;
}

/// <summary>The answer to a sync token that cannot be verified.</summary>
internal enum TokenVerdict
{
    /// <summary>The token shows nothing that the ledger lacks. The device may safely start a full sync.</summary>
    Refuse,

    /// <summary>The device may have items that the ledger lacks. It gets all current items and no removals.</summary>
    SendAll,

    /// <summary>If the token is genuine, the ledger has lost data.</summary>
    Hold,
}
