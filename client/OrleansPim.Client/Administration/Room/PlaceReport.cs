using System.Globalization;

namespace OrleansPim.Client.Administration;

/// <summary>The capacity of one storage location: a region or the vault.</summary>
/// <param name="Name">"region alpha", or "vault".</param>
/// <param name="Bytes">The bytes stored, including history, or <see langword="null"/> until they have been counted.</param>
/// <param name="FreeBytes">The smaller of the free disk space and the remaining capacity, or <see langword="null"/> if the location has neither limit.</param>
public sealed record PlaceReport(string Name, long? Bytes, long? FreeBytes)
{
    /// <summary>The next step when <see cref="IsShort"/> is true.</summary>
    public const string Step = "Add disk space or capacity. Do not delete anything stored there.";

    private const double FarDays = 1_000;

    /// <summary>Gets the daily growth of <see cref="Bytes"/> over at most the last week, or <see langword="null"/> during the first hour.</summary>
    public double? BytesPerDay { get; init; }

    /// <summary>
    /// Gets the days until the location is full at the current rate, or <see langword="null"/> if it will never fill up or the rate is not known yet.
    /// </summary>
    public double? DaysLeft { get; init; }

    /// <summary>Gets whether an operator must add capacity.</summary>
    public bool IsShort { get; init; }

    /// <summary>Returns a short phrase for when the location will be full, such as "in 40 days".</summary>
    public string DescribeEnd() => this switch
    {
        { FreeBytes: null } => "no known limit",
        { FreeBytes: 0 } => "now",
        { DaysLeft: < 1 } => "within a day",
        { DaysLeft: < 2 } => "in 1 day",
        { DaysLeft: < FarDays and var days } => string.Create(CultureInfo.InvariantCulture, $"in {Math.Floor(days):0} days"),
        { DaysLeft: not null } => "not for years",
        { BytesPerDay: null } => "known after an hour",
        _ => "not at this rate",
    };

    /// <summary>Returns a sentence that says that the location is low on space.</summary>
    public string DescribeShortage() => DaysLeft is null || FreeBytes == 0
        ? $"Storage for {Whose} is nearly full: {RoomReport.Describe(FreeBytes ?? 0)} free."
        : $"Storage for {Whose} will be full {DescribeEnd()}: {RoomReport.Describe(FreeBytes ?? 0)} free.";

    private string Whose => Name.Contains(' ', StringComparison.Ordinal) ? Name : $"the {Name}";
}
