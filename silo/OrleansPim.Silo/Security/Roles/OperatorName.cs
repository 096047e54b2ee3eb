using System.Text.RegularExpressions;

namespace OrleansPim.Silo.Security.Roles;

/// <summary>The rules for operator names.</summary>
internal static partial class OperatorName
{
    /// <summary>The longest name, in characters.</summary>
    public const int MaximumLength = 64;

    /// <summary>The reserved name of any caller with the node's own token, which has the owner role.</summary>
    public const string OfNodeToken = "admin.token";

    /// <summary>Whether an operator may have this name.</summary>
    public static bool IsValid(string name) => name != OfNodeToken && Pattern().IsMatch(name);

    /// <summary>Whether two names are taken for one person: the same name, or one without the other's domain, as in <c>ann</c> and <c>ann@company.example</c>.</summary>
    public static bool IsSamePerson(string one, string other) =>
        one == other || (one.Contains('@', StringComparison.Ordinal) ? IsWithin(one, other) : IsWithin(other, one));

    private static bool IsWithin(string address, string name) =>
        address.Length > name.Length && address[name.Length] == '@' && address.StartsWith(name, StringComparison.Ordinal);

    [GeneratedRegex(@"^[a-z0-9][a-z0-9._@-]{0,63}\z")]
    private static partial Regex Pattern();
}
