using System.Text.Json.Serialization;

namespace OrleansPim.Client.Fields;

/// <summary>Specifies a guest's answer to an invitation.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<InvitationAnswer>))]
public enum InvitationAnswer
{
    /// <summary>The guest has not answered.</summary>
    [JsonStringEnumMemberName("needsAction")]
    NeedsAction = 0,

    /// <summary>The guest will attend.</summary>
    [JsonStringEnumMemberName("accepted")]
    Accepted = 1,

    /// <summary>The guest may attend.</summary>
    [JsonStringEnumMemberName("tentative")]
    Tentative = 2,

    /// <summary>The guest will not attend.</summary>
    [JsonStringEnumMemberName("declined")]
    Declined = 3,

    /// <summary>The guest sends somebody else.</summary>
    [JsonStringEnumMemberName("delegated")]
    Delegated = 4,
}
