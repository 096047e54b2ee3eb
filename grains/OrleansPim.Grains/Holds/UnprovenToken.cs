using System.Numerics;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;

namespace OrleansPim.Grains.Holds;

/// <summary>Judges a sync token whose signature does not fit. Pure.</summary>
/// <remarks>
/// After a total loss the key of the tokens is new as well, and a phone that is refused lists everything, finds nothing, and deletes the last copy. All that is
/// left to go by is the epoch of the ledger that the token names. Only an authenticated device can show one, so whoever forges it holds nobody else.
/// An epoch that was never here is a reason to hold while there is next to nothing here. Whoever has come with more (an import from the service
/// that the phone was on before) is served, and the phone keeps what it has in either case.
/// </remarks>
internal static class UnprovenToken
{
    /// <summary>With so many items nobody is new here.</summary>
    public const int SettledItems = 100;

    /// <summary>Nor with one item for so many changes that the device has seen.</summary>
    public const int ChangesPerItem = 10;

    // Two random epochs differ in 61 bits on average, and never in so few; a character that was garbled changes six at most.
    private const int GarbledBits = 24;

    /// <summary>Judges it.</summary>
    /// <param name="state">The subscriber.</param>
    /// <param name="seen">What the token claims.</param>
    public static TokenVerdict Judge(SubscriberState state, LedgerSighting seen)
    {
        if (seen.Epoch == state.Epoch)
            return seen.Sequence > state.Sequence ? TokenVerdict.Hold : TokenVerdict.Refuse;
        if (FormerEpochs.LastCommon(state, seen.Epoch) is { } common)
            return seen.Sequence > common ? TokenVerdict.Begin : TokenVerdict.Refuse;
        if (IsGarbled(state.Epoch, seen.Epoch))
            return TokenVerdict.Refuse;
        return IsNewHere(state, seen) ? TokenVerdict.Hold : TokenVerdict.Begin;
    }

    // The first entry makes the collections, so a token that has seen no other has seen no item.
    private static bool IsNewHere(SubscriberState state, LedgerSighting seen) =>
        seen.Sequence > 1
        && state.ItemCount < Math.Clamp(seen.Sequence / ChangesPerItem, 1, SettledItems)
        && !FormerEpochs.HasStrange(state);

    private static bool IsGarbled(Guid epoch, Guid other) =>
        epoch.ToByteArray().Zip(other.ToByteArray(), static (left, right) => BitOperations.PopCount((uint)(left ^ right))).Sum() <= GarbledBits;
}

/// <summary>What to do with a sync token that nobody can prove.</summary>
internal enum TokenVerdict
{
    /// <summary>Only the key is another, or the token was garbled: the device has seen nothing that is not here, and starts again.</summary>
    Refuse,

    /// <summary>The device may have what is not here: it is told everything there is, and to remove nothing.</summary>
    Begin,

    /// <summary>The subscriber was somebody before: nobody is told anything until an operator decides.</summary>
    Hold,
}
