namespace OrleansPim.Drills.Running.Alerts;

/// <summary>Names one cause of an alert, as <c>PimSubscribersHeld/recovering</c>, and compares such names.</summary>
/// <remarks>
/// An alert's name alone means the cause of the same name. Before 0.6.0 each cause was an alert, such as <c>PimRecovering</c>, and those names are equal to
/// the new ones. So earlier drill definitions and earlier rules keep working.
/// </remarks>
internal sealed class AlertNames : IEqualityComparer<string>
{
    public static AlertNames Comparer { get; } = new();

    /// <summary>The name for an alert with the label <c>cause</c>, which earlier rules lack.</summary>
    public static string Of(string alert, string? cause) => cause is null || Comparer.Equals(alert, $"{alert}/{cause}") ? alert : $"{alert}/{cause}";

    public bool Equals(string? x, string? y) => KeyOf(x ?? "").Equals(KeyOf(y ?? ""), StringComparison.OrdinalIgnoreCase);

    public int GetHashCode(string obj) => KeyOf(obj).GetHashCode(StringComparison.OrdinalIgnoreCase);

    private static string KeyOf(string name) => name.Split('/') is [_, var cause] ? $"Pim{cause.Replace("-", "", StringComparison.Ordinal)}" : name;
}
