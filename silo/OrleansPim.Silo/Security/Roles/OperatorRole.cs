using System.Text.Json.Serialization;

namespace OrleansPim.Silo.Security.Roles;

/// <summary>What a person may do with the administration; each role may do what those before it may.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<OperatorRole>))]
internal enum OperatorRole
{
    /// <summary>A program of the carrier. It may use only the routes that <see cref="NeededRole.AdmitsPrograms"/>, and is no part of the ranking.</summary>
    Program = -1,

    /// <summary>Sees how the service is and who is affected.</summary>
    Viewer = 1,

    /// <summary>Helps one subscriber at a time.</summary>
    Support = 2,

    /// <summary>Looks after regions, releases and drills.</summary>
    Operator = 3,

    /// <summary>Says who may do what.</summary>
    Owner = 4,
}
