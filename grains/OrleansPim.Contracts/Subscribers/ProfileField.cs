namespace OrleansPim.Contracts.Subscribers;

/// <summary>Specifies a field of a <see cref="SubscriberProfile"/>.</summary>
public enum ProfileField
{
    /// <summary><see cref="SubscriberProfile.Name"/>.</summary>
    Name,

    /// <summary><see cref="SubscriberProfile.Email"/>.</summary>
    Email,

    /// <summary><see cref="SubscriberProfile.Phone"/>.</summary>
    Phone,

    /// <summary><see cref="SubscriberProfile.Language"/>.</summary>
    Language,

    /// <summary><see cref="SubscriberProfile.TimeZone"/>.</summary>
    TimeZone,
}
