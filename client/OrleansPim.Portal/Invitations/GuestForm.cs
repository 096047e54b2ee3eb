using System.Text.RegularExpressions;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Pages;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Invitations;

/// <summary>Reads the guests of the event form while scheduling is enabled: a checkbox for each present guest, and one field for new ones.</summary>
internal static partial class GuestForm
{
    /// <summary>The field for new guests.</summary>
    public const string AddedField = "invite";

    /// <summary>The field of the event form that has all guests, one on each line.</summary>
    private const string AllField = "guests";

    public static string FieldOf(int index) => $"guest-{index}";

    public static string[] Split(string text) => text.Split(['\n', ',', ';'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The guests that have a checkbox. A form whose event was deleted knows them only by their checkboxes.</summary>
    /// <remarks>If the event was deleted, no guest is checked: saving would invite them in the name of the editor, who may have been a guest.</remarks>
    public static IEnumerable<(string Address, bool IsKept)> Listed(ItemForm form)
    {
        var (shown, kept) = (Split(form.Shown[AllField]), Kept(form.Typed));
        return shown.Union(kept).Select(address => (address, !form.IsOrphan && (!form.Typed.Has(AddedField) || kept.Contains(address))));
    }

    /// <summary>Combines the checkboxes and the new addresses into the field with all guests. A guest who is entered again keeps the stored spelling.</summary>
    public static void Combine(ItemForm form)
    {
        if (!form.Typed.Has(AddedField))
            return;
        var known = Split(form.Shown[AllField]).ToLookup(CalendarAddress.Normalize);
        var added = Added(form).Select(CalendarAddress.Normalize).OfType<string>().Select(address => known[address].FirstOrDefault(address));
        form.Typed[AllField] = string.Join('\n', Kept(form.Typed).Union(added));
    }

    /// <summary>Adds an error for an invalid address or for too many guests. Call it after the other checks of the form.</summary>
    public static void Check(ItemForm form, Words words)
    {
        if (!form.Typed.Has(AddedField))
            return;
        var (added, count) = (Added(form), Split(form.Typed[AllField]).Length);
        if (form.Errors.Remove(AllField, out var error))
            form.Errors[AddedField] = error;
        if (Array.Find(added, text => CalendarAddress.Normalize(text) is null) is { } odd)
            form.Errors[AddedField] = words["event.no-guest", ItemTitle.Shorten(odd)];
        else if (added.Length > 0 && count > SchedulingLimits.Recipients)
            form.Errors[AddedField] = words["guests.too-many", SchedulingLimits.Recipients, count];
    }

    // Mail programs copy a recipient as "Doe, Jane" <jane@example.org>.
    private static string[] Added(ItemForm form) => Split(NamedAddress().Replace(form.Typed[AddedField], ",$1,"));

    [GeneratedRegex("""(?:"[^"\n]*"\s*|[^"@,;<>\n]*)<([^<>,;\n]*)>""", RegexOptions.NonBacktracking)]
    private static partial Regex NamedAddress();

    private static HashSet<string> Kept(FormFields typed) =>
        [.. Enumerable.Range(0, SchedulingLimits.Recipients).Select(index => typed.Line(FieldOf(index))).Where(address => address.Length > 0)];
}
