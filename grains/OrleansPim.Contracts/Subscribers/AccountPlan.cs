namespace OrleansPim.Contracts.Subscribers;

/// <summary>The limits of one account. A limit that is <see langword="null"/> is the deployment's default.</summary>
[GenerateSerializer, Immutable, Alias("pim.AccountPlan")]
public sealed record AccountPlan
{
    /// <summary>The maximum length of a name, in characters.</summary>
    public const int MaximumNameLength = 32;

    /// <summary>The lowest value of both limits, in bytes: 1 MiB.</summary>
    public const long MinimumLimit = 1024 * 1024;

    /// <summary>The highest quota, in bytes: 16 TiB.</summary>
    public const long MaximumQuota = 16L * 1024 * 1024 * 1024 * 1024;

    /// <summary>Gets the plan without a name or limits of its own.</summary>
    public static AccountPlan Default { get; } = new();

    /// <summary>Gets the carrier's label for the plan. The service only stores it.</summary>
    [Id(0)]
    public string? Name { get; init; }

    /// <summary>Gets the storage quota, in bytes. An account above it keeps its data, and can make every change that adds no bytes.</summary>
    [Id(1)]
    public long? Quota { get; init; }

    /// <summary>Gets the size of the largest photo, video or file that can be uploaded, in bytes.</summary>
    [Id(2)]
    public long? LargestFile { get; init; }

    /// <summary>Validates the plan.</summary>
    /// <exception cref="InvalidException">A value is out of range (<see cref="InvalidReason.Argument"/>).</exception>
    public void Check()
    {
        var mistake = this switch
        {
            { Name: { } name } when name.Length is 0 or > MaximumNameLength || !name.All(letter => letter is >= ' ' and <= '~') =>
                $"The name of a plan must have 1 to {MaximumNameLength} printable ASCII characters.",
            { Quota: < MinimumLimit or > MaximumQuota } => $"The quota must be {MinimumLimit} to {MaximumQuota} bytes. To lock an account, suspend it.",
            { LargestFile: < MinimumLimit or > ContentReference.LargestFile } =>
                $"The largest file must be {MinimumLimit} to {ContentReference.LargestFile} bytes.",
            _ => null,
        };
        if (mistake is not null)
            throw new InvalidException(InvalidReason.Argument, mistake);
    }
}
