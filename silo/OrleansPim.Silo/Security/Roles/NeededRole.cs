namespace OrleansPim.Silo.Security.Roles;

/// <summary>Which role a route of the administration asks for; declared beside the route.</summary>
/// <param name="Role">The least of the roles that may use it.</param>
internal sealed record NeededRole(OperatorRole Role)
{
    /// <summary>How people and settings write a role.</summary>
    public static string NameOf(OperatorRole role) => role.ToString().ToLowerInvariant();

    /// <summary>Reads a role that somebody typed.</summary>
    /// <returns>The role; <see langword="null"/> if there is none of that name.</returns>
    public static OperatorRole? Find(string? text) =>
        Enum.GetValues<OperatorRole>().Where(role => NameOf(role) == text).Select(role => (OperatorRole?)role).FirstOrDefault();
}
