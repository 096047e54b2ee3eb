namespace OrleansPim.Contracts.Subscribers;

/// <summary>The method of <see cref="ISubscriberGrain"/> by which front ends agree on who sends a notice. It throws as that interface documents.</summary>
[Alias("pim.INoticeGrain")]
public interface INoticeGrain : IGrainWithStringKey
{
    /// <summary>Gives the oldest notice that nobody has claimed to this request. A retry with the same id gets the same notice.</summary>
    /// <returns>The notice that the caller must send, or <see langword="null"/> if none is due.</returns>
    [Alias("ClaimNotice")]
    Task<AccountNotice?> ClaimNoticeAsync(RequestId requestId, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This implementation has no notices.");
}
