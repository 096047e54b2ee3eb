using System.Globalization;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger.Salvage;

namespace OrleansPim.Grains.Loss;

/// <summary>Writes the message that lists the remaining histories of a subscriber whose head is lost, and explains how to choose one.</summary>
internal static class HistoryChoices
{
    /// <summary>Returns the message.</summary>
    /// <param name="id">The subscriber.</param>
    /// <param name="remaining">The histories, longest first; at least one.</param>
    public static string Describe(SubscriberId id, IReadOnlyList<(LeftHistory History, SubscriberState State)> remaining) =>
        "The head is lost in every region, and some regions hold a longer history than a quorum does. "
        + "That history may be the newest stored data, or it may be forged. "
        + $"{string.Join("; ", remaining.Select(choice => Describe(choice.History, choice.State)))}. "
        + $"If there is a vault, `pim vault restore {id}` restores the verified data. "
        + $"Otherwise choose one of these histories: pim subscriber accept-loss {id} --history NAME";

    private static string Describe(LeftHistory history, SubscriberState state)
    {
        var changed = state.Devices.Values.Select(device => Math.Max(device.LastChangedUnixMs, device.CreatedUnixMs)).DefaultIfEmpty().Max();
        var when = changed == 0 ? "time of last change unknown" : $"last changed about {DateTimeOffset.FromUnixTimeMilliseconds(changed):u}";
        var where = history.Regions.Count == 0 ? "not complete in any single region" : $"in {string.Join(", ", history.Regions)}";
        return string.Create(
            CultureInfo.InvariantCulture, $"{history.Name} has {history.End.Sequence:N0} entries and {state.ItemCount:N0} items, {when}, {where}");
    }
}
