using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Settings;

/// <summary>The profile fields that subscribers edit themselves. An empty string means that a field is not set.</summary>
/// <remarks>The form also submits its original values. Only edited fields are changed, so concurrent changes to the others are kept.</remarks>
internal sealed record ProfileForm(string Name, string Mail, string Language, string Zone)
{
    private const string Was = "was-";

    private static readonly IReadOnlyList<string> Places = [.. ZoneDatabase.Current.Source.ZoneLocations!.Select(place => place.ZoneId).Append("UTC")];

    public static ProfileForm Of(SubscriberProfile? profile) =>
        new(profile?.Name ?? string.Empty, profile?.Email ?? string.Empty, profile?.Language ?? string.Empty, profile?.TimeZone ?? string.Empty);

    /// <summary>Applies the edited fields to the current profile. A form from an older version has no original values, and sets every field.</summary>
    public static ProfileForm Read(Guest guest, SubscriberProfile present)
    {
        return new(Field("name", present.Name), Field("mail", present.Email), Field("language", present.Language), Field("zone", present.TimeZone));

        string Field(string name, string? kept) => guest.Form[name] == guest.Form[Was + name] ? kept ?? string.Empty : guest.Field(name);
    }

    public Dictionary<string, string> ToFields() => new() { ["name"] = Name, ["mail"] = Mail, ["language"] = Language, ["zone"] = Zone };

    /// <summary>The hidden fields that carry these values as the form's original ones.</summary>
    public Dictionary<string, string> ToFormerFields() => ToFields().ToDictionary(field => Was + field.Key, field => field.Value);

    /// <summary>Copies these fields into a profile, and keeps its other fields.</summary>
    public SubscriberProfile Apply(SubscriberProfile profile) => (profile with { Name = Name, Email = Mail, Language = Language, TimeZone = Zone }).Trimmed();

    /// <summary>Returns the validation errors, by field name. An unchanged time zone is always accepted.</summary>
    public Dictionary<string, string> FindErrors(SubscriberProfile before, Words words)
    {
        var errors = new Dictionary<string, string>();
        if (new SubscriberProfile { Name = Name }.FindInvalid() is not null)
            errors["name"] = words["settings.bad-name", SubscriberProfile.MaximumLength];
        if (new SubscriberProfile { Email = Mail }.FindInvalid() is not null)
            errors["mail"] = words["settings.bad-mail"];
        if (new SubscriberProfile { Language = Language }.FindInvalid() is not null)
            errors["language"] = words["settings.bad-choice"];
        if (Zone.Length > 0 && Zone != before.TimeZone && (ReaderZone.Find(Zone) is null || new SubscriberProfile { TimeZone = Zone }.FindInvalid() is not null))
            errors["zone"] = words["settings.bad-choice"];
        return errors;
    }

    /// <summary>The language options. The profile's own tag replaces its language's code, or is appended, so that saving preserves it.</summary>
    public IEnumerable<(string Tag, string Name)> Languages()
    {
        var own = Pages.Language.Find(Language);
        var known = Pages.Language.All.Select(language => (language == own ? Language : language.Code, language.Name));
        return own is null && Language.Length > 0 ? known.Append((Language, Language)) : known;
    }

    /// <summary>The time zone options, including the profile's own. They are sorted by city, because users type a city's first letters.</summary>
    public IEnumerable<(string Id, string Town)> Zones() => Places.Append(Zone).Where(id => id.Length > 0).Distinct()
        .Select(id => (Id: id, Town: TownOf(id))).OrderBy(zone => zone.Town, StringComparer.OrdinalIgnoreCase);

    public static string TownOf(string zone) => zone[(zone.LastIndexOf('/') + 1)..].Replace('_', ' ');
}
