namespace OrleansPim.Silo.Security.Roles;

/// <summary>Which role a route of the administration asks for; declared beside the route.</summary>
/// <param name="Role">The least of the roles that may use it.</param>
internal sealed record NeededRole(OperatorRole Role)
{
    /// <summary>Whether the role <see cref="OperatorRole.Program"/> may use the route too.</summary>
    public bool AdmitsPrograms { get; init; }

    /// <summary>The roles of people, lowest first.</summary>
    public static IEnumerable<OperatorRole> OfPeople => Enum.GetValues<OperatorRole>().Where(role => role != OperatorRole.Program);

    /// <summary>Whether a role may use the route.</summary>
    public bool Admits(OperatorRole role) => role == OperatorRole.Program ? AdmitsPrograms : role >= Role;

    /// <summary>How people and settings write a role.</summary>
    public static string NameOf(OperatorRole role) => role.ToString().ToLowerInvariant();

    /// <summary>Reads a role that somebody typed.</summary>
    /// <returns>The role; <see langword="null"/> if there is none of that name.</returns>
    public static OperatorRole? Find(string? text) =>
        Enum.GetValues<OperatorRole>().Where(role => NameOf(role) == text).Select(role => (OperatorRole?)role).FirstOrDefault();
}
