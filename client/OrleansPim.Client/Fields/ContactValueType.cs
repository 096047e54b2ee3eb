using System.Text.Json.Serialization;

namespace OrleansPim.Client.Fields;

/// <summary>Specifies what a phone number or an address is for.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ContactValueType>))]
public enum ContactValueType
{
    /// <summary>No purpose is given, or an unusual one.</summary>
    [JsonStringEnumMemberName("other")]
    Other = 0,

    /// <summary>A mobile phone.</summary>
    [JsonStringEnumMemberName("mobile")]
    Mobile = 1,

    /// <summary>Private.</summary>
    [JsonStringEnumMemberName("home")]
    Home = 2,

    /// <summary>At work.</summary>
    [JsonStringEnumMemberName("work")]
    Work = 3,

    /// <summary>A fax machine.</summary>
    [JsonStringEnumMemberName("fax")]
    Fax = 4,
}
