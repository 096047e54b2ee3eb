namespace OrleansPim.Contracts.Subscribers;

// The status and the plan.
public partial interface ISubscriberGrain
{
    /// <summary>Changes the status or the plan. Only an operator may call it, and only after the upgrade to 0.6.0 is finalized.</summary>
    /// <returns>What this attempt has changed: the messages of <see cref="DropOutbox"/>, or the steps of <see cref="RevertAccess"/>. Otherwise 0.</returns>
    [Alias("ChangeAccount")]
    Task<int> ChangeAccountAsync(RequestId requestId, AccountChange change, CancellationToken cancellationToken);
}
