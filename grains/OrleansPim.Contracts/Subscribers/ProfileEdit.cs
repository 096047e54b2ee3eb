namespace OrleansPim.Contracts.Subscribers;

/// <summary>Limits a call to <see cref="ISubscriberGrain.SetProfileAsync"/> to the fields that the caller edited. Concurrent changes of others stay.</summary>
/// <remarks>They are sent as <see cref="CallContext.EditedFields"/>. A silo before 0.5.0 ignores them, and replaces the whole profile.</remarks>
public static class ProfileEdit
{
    /// <summary>Limits all later calls of the calling <see langword="async"/> method to the fields in which two profiles differ.</summary>
    /// <param name="read">The profile that the caller read.</param>
    /// <param name="edited">The profile that the caller sends.</param>
    public static void Announce(SubscriberProfile read, SubscriberProfile edited)
    {
        var (before, after) = (read.Trimmed(), edited.Trimmed());
        var fields = Enum.GetValues<ProfileField>().Where(field => ValueOf(before, field) != ValueOf(after, field));
        (CallContext.Current with { EditedFields = [.. fields] }).Enter();
    }

    /// <summary>Returns the function that applies the current call to the stored profile: its announced fields, or all fields if it has none.</summary>
    /// <param name="edited">The profile that the caller sent.</param>
    public static Func<SubscriberProfile, SubscriberProfile> Read(SubscriberProfile edited)
    {
        if (CallContext.Current.EditedFields is not { } fields)
            return _ => edited;
        return stored => new SubscriberProfile
        {
            Name = Choose(stored, ProfileField.Name),
            Email = Choose(stored, ProfileField.Email),
            Phone = Choose(stored, ProfileField.Phone),
            Language = Choose(stored, ProfileField.Language),
            TimeZone = Choose(stored, ProfileField.TimeZone),
        };

        string? Choose(SubscriberProfile stored, ProfileField field) => ValueOf(fields.Contains(field) ? edited : stored, field);
    }

    private static string? ValueOf(SubscriberProfile profile, ProfileField field) => field switch
    {
        ProfileField.Name => profile.Name,
        ProfileField.Email => profile.Email,
        ProfileField.Phone => profile.Phone,
        ProfileField.Language => profile.Language,
        _ => profile.TimeZone,
    };
}
