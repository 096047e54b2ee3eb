namespace OrleansPim.Contracts.Subscribers;

/// <summary>Limits a call to <see cref="ISubscriberGrain.SetProfileAsync"/> to the fields that the caller edited. Concurrent changes of others stay.</summary>
/// <remarks>The fields are sent in the request context. A silo before 0.5.0 ignores them, and replaces the whole profile.</remarks>
public static class ProfileEdit
{
    private const string Key = "pim.profile-fields";

    /// <summary>Limits all later calls of the calling <see langword="async"/> method to the fields in which two profiles differ.</summary>
    /// <param name="read">The profile that the caller read.</param>
    /// <param name="edited">The profile that the caller sends.</param>
    public static void Announce(SubscriberProfile read, SubscriberProfile edited)
    {
        var (before, after) = (read.Trimmed(), edited.Trimmed());
        RequestContext.Set(Key, Enum.GetValues<ProfileField>().Where(field => ValueOf(before, field) != ValueOf(after, field)).Sum(BitOf));
    }

    /// <summary>Returns the function that applies the current call to the stored profile: its announced fields, or all fields if it has none.</summary>
    /// <param name="edited">The profile that the caller sent.</param>
    public static Func<SubscriberProfile, SubscriberProfile> Read(SubscriberProfile edited)
    {
        if (RequestContext.Get(Key) is not int fields)
            return _ => edited;
        return stored => new SubscriberProfile
        {
            Name = Choose(stored, ProfileField.Name),
            Email = Choose(stored, ProfileField.Email),
            Phone = Choose(stored, ProfileField.Phone),
            Language = Choose(stored, ProfileField.Language),
            TimeZone = Choose(stored, ProfileField.TimeZone),
        };

        string? Choose(SubscriberProfile stored, ProfileField field) => ValueOf((fields & BitOf(field)) == 0 ? stored : edited, field);
    }

    private static int BitOf(ProfileField field) => 1 << (int)field;

    private static string? ValueOf(SubscriberProfile profile, ProfileField field) => field switch
    {
        ProfileField.Name => profile.Name,
        ProfileField.Email => profile.Email,
        ProfileField.Phone => profile.Phone,
        ProfileField.Language => profile.Language,
        _ => profile.TimeZone,
    };
}
