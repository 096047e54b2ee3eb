namespace OrleansPim.Grains.Capacity;

/// <summary>Applies <see cref="CpuShares"/> to the calls of grains, whichever front end makes them.</summary>
internal static class CallPacing
{
    /// <summary>A call starts after this time anyway. It is shorter than the time after which a client repeats the call.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(1);

    /// <summary>Charges a call to the subscriber whose credential it carries, such as a share's recipient, and waits for that subscriber's turn.</summary>
    /// <remarks>An operator pays nothing. A revocation does not wait, and neither does a call of another grain, whose own call has the turn.</remarks>
    public static async ValueTask PaceAsync(this CpuShares shares, CpuUse use, IIncomingGrainCallContext call)
    {
        if (CallContext.CurrentCredential is not { } credential)
            return;
        var payer = new CpuPayer(credential.Subscriber.Value, CpuPayerKind.GrainCalls);
        use.Payer = payer;
        var isFromClient = call.SourceId is { } source && source.IsClient();
        if (isFromClient && CallContext.CurrentPurpose != CallPurpose.Revocation)
            await shares.TryAdmitAsync(use, payer, LongestWait, CancellationToken.None);
    }
}
