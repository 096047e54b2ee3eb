using System.Text.Json.Serialization;

namespace OrleansPim.Silo.Security.Roles;

/// <summary>What a person may do with the administration; each role may do what those before it may.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<OperatorRole>))]
internal enum OperatorRole
{
    /// <summary>Sees how the service is and who is affected.</summary>
    Viewer = 1,

    /// <summary>Helps one subscriber at a time.</summary>
    Support = 2,

    /// <summary>Looks after regions, releases and drills.</summary>
    Operator = 3,

    /// <summary>Says who may do what.</summary>
    Owner = 4,
}
