using System.Text.Json.Serialization;

namespace OrleansPim.Client.Invitations;

/// <summary>Specifies whether a person's busy time was found.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<BusyStatus>))]
public enum BusyStatus
{
    /// <summary>The periods are complete.</summary>
    [JsonStringEnumMemberName("known")]
    Known = 0,

    /// <summary>Nobody has the address, or the person does not share the busy time.</summary>
    [JsonStringEnumMemberName("unknown")]
    Unknown = 1,

    /// <summary>The busy time cannot be read now. Do not show the person as free.</summary>
    [JsonStringEnumMemberName("unavailable")]
    Unavailable = 2,
}
