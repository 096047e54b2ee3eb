namespace OrleansPim.Client.Administration;

/// <summary>How many accounts a program may suspend, delete or downgrade within 24 hours.</summary>
/// <param name="Accounts">The number that an owner has granted.</param>
/// <param name="Used">The number of accounts that it has done so to in the last 24 hours.</param>
public sealed record ProgramShare(int Accounts, int Used)
{
    /// <summary>The largest share.</summary>
    public const int Maximum = 100_000;
}
