namespace OrleansPim.Client.Administration;

/// <summary>The values with which an account is created.</summary>
public sealed record NewAccount
{
    /// <summary>Gets the phone number, or <see langword="null"/> if the account has none or its id is the number.</summary>
    public string? Number { get; init; }

    /// <summary>Gets the profile.</summary>
    public SubscriberProfile? Profile { get; init; }

    /// <summary>Gets the plan, or <see langword="null"/> for the deployment's defaults.</summary>
    public AccountPlan? Plan { get; init; }

    /// <summary>Gets the lifetime in days of a setup link, or <see langword="null"/> if the subscriber signs in another way.</summary>
    public int? LinkDays { get; init; }

    /// <inheritdoc cref="ProvisionRequest.IsNew"/>
    public bool IsNew { get; init; }
}
