using System.Text.Json.Serialization;

namespace OrleansPim.Contracts.Subscribers;

/// <summary>Specifies whether an account is served.</summary>
[GenerateSerializer, Alias("pim.AccountStatus")]
[JsonConverter(typeof(JsonStringEnumConverter<AccountStatus>))]
public enum AccountStatus
{
    /// <summary>The account is served.</summary>
    [JsonStringEnumMemberName("active")]
    Active = 1,

    /// <summary>The account's devices are refused, and its outgoing invitations wait. No data is removed.</summary>
    [JsonStringEnumMemberName("suspended")]
    Suspended = 2,

    /// <summary>The account is deleted.</summary>
    [JsonStringEnumMemberName("deleted")]
    Deleted = 3,
}
