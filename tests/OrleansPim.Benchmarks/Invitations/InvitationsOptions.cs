using System.Globalization;

namespace OrleansPim.Benchmarks.Invitations;

/// <summary>The command line of <see cref="InvitationsBenchmark"/>.</summary>
internal sealed record InvitationsOptions
{
    public const string Usage =
        "invitations [--only cold|meeting] [--subscribers 6] [--guests 50] [--scale 1] [--meetings 30] [--changes 365] [--regions near|distant]";

    /// <summary>The only part to run; <see langword="null"/> for both.</summary>
    public string? Only { get; init; }

    /// <summary>The subscribers whose cold requests are measured.</summary>
    public int Subscribers { get; init; } = 6;

    public int Guests { get; init; } = 50;

    /// <summary>The size of a subscriber, as a multiple of 500 contacts and 1,000 events.</summary>
    public int Scale { get; init; } = 1;

    /// <summary>The percentage of events that have an organizer and five guests.</summary>
    public int Meetings { get; init; } = 30;

    /// <summary>The single changes of each subscriber.</summary>
    public int Changes { get; init; } = 365;

    /// <summary>Whether the regions are 20, 45 and 180 ms away during the large meeting.</summary>
    public bool IsDistant { get; init; }

    /// <returns><see langword="null"/> if the arguments are wrong.</returns>
    public static InvitationsOptions? Parse(string[] arguments) => arguments.Chunk(2).Aggregate(
        (InvitationsOptions?)new InvitationsOptions(), (options, pair) => pair is [var name, var value] ? options?.With(name, value) : null);

    private InvitationsOptions? With(string name, string value)
    {
        var number = int.TryParse(value, CultureInfo.InvariantCulture, out var parsed) ? parsed : -1;
        return (name, number) switch
        {
            ("--only", _) when value is "cold" or "meeting" => this with { Only = value },
            ("--regions", _) when value is "near" or "distant" => this with { IsDistant = value == "distant" },
            ("--subscribers", > 0) => this with { Subscribers = number },
            ("--guests", >= 2 and <= 200) => this with { Guests = number },
            ("--scale", > 0) => this with { Scale = number },
            ("--meetings", >= 0 and <= 90) => this with { Meetings = number },
            ("--changes", >= 0) => this with { Changes = number },
            _ => null,
        };
    }
}
