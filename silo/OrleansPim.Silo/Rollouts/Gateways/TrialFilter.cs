using System.Security.Cryptography;
using Orleans.Concurrency;
using OrleansPim.Client.Checks;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;

namespace OrleansPim.Silo.Rollouts.Gateways;

/// <summary>Keeps a <see cref="RequestTrial"/> from changing anything: it lets reads pass, and stops the trial at any other call.</summary>
/// <remarks>A method counts as a read only by the verb that begins its name, so a new one that changes something is stopped by default.</remarks>
internal sealed class TrialFilter : IOutgoingGrainCallFilter
{
    private static readonly string[] ReadingVerbs = ["Authenticate", "Find", "Get", "List", "Preview", "Read", "Sync"];

    /// <summary>Whether a trial may call a method.</summary>
    public static bool IsRead(string method) => Array.Exists(ReadingVerbs, verb => method.StartsWith(verb, StringComparison.Ordinal));

    /// <inheritdoc/>
    public Task Invoke(IOutgoingGrainCallContext context)
    {
        if (RequestTrial.Current is not { } trial || !MayChangeAccounts(context.InterfaceMethod?.DeclaringType))
            return context.Invoke();
        trial.NoteCall();
        var method = context.Request.GetMethodName();
        var arguments = Enumerable.Range(0, context.Request.GetArgumentCount()).Select(context.Request.GetArgument).ToList();
        var waits = method == nameof(ISubscriberGrain.WaitForChangeAsync)
            || arguments.Exists(argument => argument is SyncRequest { Wait.Ticks: > 0 } or SharedRead { Sync.Wait.Ticks: > 0 });
        if (waits)
            throw trial.Stop(change: null);
        if (IsRead(method))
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
