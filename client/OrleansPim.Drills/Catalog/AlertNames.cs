namespace OrleansPim.Drills.Catalog;

/// <summary>Names one cause of an alert, as <c>PimSubscribersHeld/recovering</c>. An alert's name alone means the cause of the same name.</summary>
internal static class AlertNames
{
    /// <summary>Returns the name for an alert and its label <c>cause</c>, if it has one.</summary>
    public static string Of(string alert, string? cause)
    {
        if (cause is null)
            return alert;
        var isNamesake = alert.Equals($"Pim{cause.Replace("-", "", StringComparison.Ordinal)}", StringComparison.OrdinalIgnoreCase);
        return isNamesake ? alert : $"{alert}/{cause}";
    }
}
