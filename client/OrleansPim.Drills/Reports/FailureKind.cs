using System.Text.Json.Serialization;

namespace OrleansPim.Drills.Reports;

/// <summary>What it means that a criterion was not met. The most serious kind has the highest value.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<FailureKind>))]
internal enum FailureKind
{
    /// <summary>None of the other kinds, or a report of a version that recorded no kinds.</summary>
    Other,

    /// <summary>An alert fired that should have stayed silent.</summary>
    FalseAlert,

    /// <summary>An expected alert or page did not fire.</summary>
    MissingAlert,

    /// <summary>Detection, recovery, repair or requests took longer than allowed.</summary>
    MissedDeadline,

    /// <summary>Items could not be read back, so it is unknown whether they are lost.</summary>
    UnreadableData,

    /// <summary>No order of the writes explains what was read.</summary>
    InconsistentData,

    /// <summary>An acknowledged change or an item is gone.</summary>
    LostData,
}
