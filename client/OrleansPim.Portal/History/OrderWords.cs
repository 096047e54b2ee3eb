using OrleansPim.Pages;

namespace OrleansPim.Portal.History;

/// <summary>What staff did, in the reader's language.</summary>
internal static class OrderWords
{
    /// <summary>One sentence. Of an order that these pages have no words for, it has the English ones of the record.</summary>
    public static string What(Words words, AccountOrder order, Func<DeviceId, string> nameOf) => words.Has($"history.order.{order.Kind}")
        ? words[$"history.order.{order.Kind}", order.Device is { } device ? nameOf(new DeviceId(device)) : string.Empty, words.Moment(order.LastUsedAt ?? order.At)]
        : words["history.order", order.What];
}
