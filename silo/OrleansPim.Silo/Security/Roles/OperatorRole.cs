using System.Text.Json.Serialization;

namespace OrleansPim.Silo.Security.Roles;

/// <summary>An operator's role in the admin API. Each role includes the permissions of the lower ones.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<OperatorRole>))]
internal enum OperatorRole
{
    /// <summary>A program of the carrier. It may use only the routes that <see cref="NeededRole.AdmitsPrograms"/>, and is no part of the ranking.</summary>
    Program = -1,

    /// <summary>Reads the service's status and the impact reports.</summary>
    Viewer = 1,

    /// <summary>Helps one subscriber at a time.</summary>
    Support = 2,

    /// <summary>Manages regions, versions and drills.</summary>
    Operator = 3,

    /// <summary>Manages operators and their roles.</summary>
    Owner = 4,
}
