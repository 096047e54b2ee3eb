using System.Text.RegularExpressions;

namespace OrleansPim.Contracts.Subscribers;

/// <summary>A subscriber's name, contact details, language and time zone. Every field is optional.</summary>
/// <remarks>
/// Devices do not see the profile, and restores do not change it. Only the format of each field is checked: addresses and numbers are not verified.
/// </remarks>
[GenerateSerializer, Immutable, Alias("pim.SubscriberProfile")]
public sealed partial record SubscriberProfile
{
    /// <summary>The maximum length of a field, in characters.</summary>
    public const int MaximumLength = 254;

    /// <summary>Gets a profile with no fields set.</summary>
    public static SubscriberProfile Empty { get; } = new();

    /// <summary>Gets the full name, on one line.</summary>
    [Id(0)]
    public string? Name { get; init; }

    /// <summary>Gets the e-mail address.</summary>
    [Id(1)]
    public string? Email { get; init; }

    /// <summary>Gets the phone number in any usual notation, such as <c>+49 (0)171 123-4567</c>.</summary>
    /// <remarks>If the account has a number, an edit can only spell that number differently. The carrier API changes the number.</remarks>
    [Id(2)]
    public string? Phone { get; init; }

    /// <summary>Gets the language tag, such as <c>de</c> or <c>es-MX</c>.</summary>
    [Id(3)]
    public string? Language { get; init; }

    /// <summary>Gets the name of the time zone in the tz database, such as <c>Europe/Berlin</c>.</summary>
    [Id(4)]
    public string? TimeZone { get; init; }

    /// <summary>Returns the profile as it is stored, with fields trimmed and blank fields removed.</summary>
    public SubscriberProfile Trimmed() => new() { Name = Trim(Name), Email = Trim(Email), Phone = Trim(Phone), Language = Trim(Language), TimeZone = Trim(TimeZone) };

    /// <summary>Returns the first invalid field, or <see langword="null"/> if all are valid.</summary>
    public ProfileField? FindInvalid() =>
        !Fits(Name, NameShape()) ? ProfileField.Name
        : !Fits(Email, EmailShape()) ? ProfileField.Email
        : !Fits(Phone, PhoneShape()) ? ProfileField.Phone
        : !Fits(Language, LanguageShape()) ? ProfileField.Language
        : !Fits(TimeZone, ZoneShape()) ? ProfileField.TimeZone
        : null;

    /// <summary>Validates the profile.</summary>
    /// <exception cref="InvalidException">A field is invalid (<see cref="InvalidReason.Profile"/>). The message states the violated rule.</exception>
    public void Check()
    {
        if (FindInvalid() is { } field)
            throw new InvalidException(InvalidReason.Profile, RuleOf(field));
    }

    private static string RuleOf(ProfileField field) => field switch
    {
        ProfileField.Name => $"A name is one line of at most {MaximumLength} characters.",
        ProfileField.Email => "An e-mail address looks like ann@example.org.",
        ProfileField.Phone => "A phone number has 3 to 20 digits, as in +49 171 1234567.",
        ProfileField.Language => "A language is a tag such as de or es-MX.",
        _ => "A time zone is a name such as Europe/Berlin.",
    };

    private static string? Trim(string? text) => string.IsNullOrWhiteSpace(text) ? null : text.Trim();

    private static bool Fits(string? text, Regex shape) => Trim(text) is not { } part || (part.Length <= MaximumLength && shape.IsMatch(part));

    [GeneratedRegex(@"^\P{Cc}+$")]
    private static partial Regex NameShape();

    [GeneratedRegex(@"^[^@\s\p{Cc}]+@[^@\s\p{Cc}]+$")]
    private static partial Regex EmailShape();

    [GeneratedRegex(@"^[(+\p{Zs}\p{Cf}]*(?:[0-9][()./\p{Pd}\p{Zs}\p{Cf}]*){3,20}$")]
    private static partial Regex PhoneShape();

    [GeneratedRegex("^[A-Za-z]{2,3}(?:-[A-Za-z0-9]{2,8}){0,3}$")]
    private static partial Regex LanguageShape();

    [GeneratedRegex("^[A-Za-z][A-Za-z0-9_+-]*(?:/[A-Za-z0-9_+-]+){0,2}$")]
    private static partial Regex ZoneShape();
}
