namespace OrleansPim.Silo.Security.Roles;

/// <summary>Route metadata that names the role required for an admin route.</summary>
/// <param name="Role">The lowest role that may use the route.</param>
internal sealed record NeededRole(OperatorRole Role)
{
    /// <summary>Whether the role <see cref="OperatorRole.Program"/> may use the route too.</summary>
    public bool AdmitsPrograms { get; init; }

    /// <summary>The roles of human operators, lowest first.</summary>
    public static IEnumerable<OperatorRole> OfPeople => Enum.GetValues<OperatorRole>().Where(role => role != OperatorRole.Program);

    /// <summary>Whether a role may use the route.</summary>
    public bool Admits(OperatorRole role) => role == OperatorRole.Program ? AdmitsPrograms : role >= Role;

    /// <summary>A role's name in commands and settings.</summary>
    public static string NameOf(OperatorRole role) => role.ToString().ToLowerInvariant();

    /// <summary>Parses a role name.</summary>
    /// <returns>The role; <see langword="null"/> if there is none of that name.</returns>
    public static OperatorRole? Find(string? text) =>
        Enum.GetValues<OperatorRole>().Where(role => NameOf(role) == text).Select(role => (OperatorRole?)role).FirstOrDefault();
}
