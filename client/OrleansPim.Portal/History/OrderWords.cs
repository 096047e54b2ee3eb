using OrleansPim.Pages;

namespace OrleansPim.Portal.History;

/// <summary>Describes admin actions (orders) in the reader's language.</summary>
internal static class OrderWords
{
    /// <summary>Describes an action in one sentence. A kind without a translation uses the English text from the audit log.</summary>
    public static string What(Words words, AccountOrder order, Func<DeviceId, string> nameOf) => words.Has($"history.order.{order.Kind}")
        ? words[$"history.order.{order.Kind}", order.Device is { } device ? nameOf(new DeviceId(device)) : string.Empty, words.Moment(order.LastUsedAt ?? order.At)]
        : words["history.order", order.What];
}
