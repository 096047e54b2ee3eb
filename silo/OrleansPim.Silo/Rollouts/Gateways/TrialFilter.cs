using System.Security.Cryptography;
using Orleans.Concurrency;
using OrleansPim.Client.Checks;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Rollouts.Trials;

namespace OrleansPim.Silo.Rollouts.Gateways;

/// <summary>Keeps a <see cref="RequestTrial"/> from changing anything: it lets reads pass, and stops the trial at any other call.</summary>
internal sealed class TrialFilter : IOutgoingGrainCallFilter
{
    /// <inheritdoc/>
    public Task Invoke(IOutgoingGrainCallContext context)
    {
        if (RequestTrial.Current is not { } trial || !MayChangeAccounts(context.InterfaceMethod?.DeclaringType))
            return context.Invoke();
        trial.NoteCall();
        var method = context.Request.GetMethodName();
        var arguments = Enumerable.Range(0, context.Request.GetArgumentCount()).Select(context.Request.GetArgument).ToList();
        if (CallValues.IsLongPoll(method, arguments))
            throw trial.Stop(change: null);
        if (CallValues.IsRead(method))
            return context.Invoke();

        // A chunk changes nothing until a change names it by its hash, and that change is compared.
        if (method == nameof(ISubscriberGrain.WriteChunkAsync) && arguments[0] is Immutable<byte[]> chunk)
        {
            context.Result = new ChunkId(Convert.ToHexStringLower(SHA256.HashData(chunk.Value)));
            return Task.CompletedTask;
        }

        throw trial.Stop(CallValues.Of(method, context.TargetId.Key.ToString()!, arguments));
    }

    // The other grains that a gateway calls only answer questions, or belong to its background work.
    private static bool MayChangeAccounts(Type? grain) => grain == typeof(IAppSignInGrain) || grain?.IsAssignableFrom(typeof(ISubscriberGrain)) == true;
}
