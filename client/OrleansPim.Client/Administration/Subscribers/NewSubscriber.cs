namespace OrleansPim.Client.Administration;

/// <summary>One entry in a list of subscribers to add.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="Profile">The subscriber's profile, or <see langword="null"/> if there is none.</param>
public sealed record NewSubscriber(string Id, SubscriberProfile? Profile = null);
