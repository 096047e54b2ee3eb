using System.Diagnostics.Metrics;
using System.Text.Json;

namespace OrleansPim.Grains.Metering;

/// <summary>Counts invitations and replies. Thread-safe.</summary>
internal sealed class SchedulingInstruments
{
    private readonly Counter<long> _messages;

    public SchedulingInstruments(Meter meter)
    {
        _messages = meter.CreateCounter<long>("pim.scheduling.messages", description: "Attempts to deliver an invitation, cancellation or reply, by result.");
        foreach (var result in Enum.GetValues<DeliveryResult>())
            Count(result, 0);
    }

    public void Count(DeliveryResult result, int messages = 1) =>
        _messages.Add(messages, new KeyValuePair<string, object?>("result", JsonNamingPolicy.SnakeCaseLower.ConvertName(result.ToString())));
}

/// <summary>What became of one attempt to deliver a message.</summary>
internal enum DeliveryResult
{
    Delivered,
    Mailed,

    /// <summary>The recipient or the mail server is unavailable, and the message waits.</summary>
    Deferred,

    /// <summary>The sender has reached a daily limit, and the message waits.</summary>
    Limited,
    UnknownRecipient,
    Refused,
    NotAllowed,
    Expired,

    /// <summary>The message is from before a restore or recovery, or its sender's address has changed.</summary>
    Dropped,

    /// <summary>The sender is a member of a shared calendar whose account is suspended, and the message waits.</summary>
    Paused,
}
