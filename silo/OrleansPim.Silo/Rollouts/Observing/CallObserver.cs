using Orleans.Serialization.Invocation;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Collections;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.Sharing;
using OrleansPim.Silo.Rollouts.Judging;

namespace OrleansPim.Silo.Rollouts.Observing;

/// <summary>Observes a gateway's calls to subscribers during a rollout: counts their outcomes, and keeps the cohort's changes and some of its reads.</summary>
/// <remarks>Thread-safe. Without a rollout it only passes the call on.</remarks>
internal sealed class CallObserver(ReceiptQueue receipts, ReadSampler reads, TimeProvider time) : IOutgoingGrainCallFilter
{
    /// <summary>The cohort to observe; <see langword="null"/> for none.</summary>
    public Cohort? Cohort
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    public CallCounter Counter { get; } = new();

    /// <summary>The HTTP request that the current call serves, if it is observed.</summary>
    public AsyncLocal<ObservedRequest?> Request { get; } = new();

    /// <summary>Returns the signal of a call that has returned a result; <see langword="null"/> for a success.</summary>
    public static CallSignal? OutcomeOf(string method, object? result) => result switch
    {
        AuthenticationResult { Device: null } => CallSignal.Denied,
        ChangeResult { Refusal.Reason: RefusalReason.PreconditionFailed } => CallSignal.PreconditionFailed,
        ChangeResult { Refusal.Reason: RefusalReason.QuotaExceeded or RefusalReason.LimitReached } => CallSignal.OverLimit,
        ChangeResult { IsCommitted: false } => CallSignal.RefusedChange,
        SyncPage { Token: not SyncTokenState.Valid } or SharedAnswer { Standing: not ShareStanding.Open } => CallSignal.RefusedRead,
        IReadOnlyList<Item?> items when items.Contains(null) => CallSignal.Missing,
        null when method is nameof(ISubscriberGrain.ListAsync) or nameof(ISubscriberGrain.SyncAsync) => CallSignal.Missing,

        // A chunk is read only if an item refers to it, so a missing one is a failure.
        null when method is nameof(ISubscriberGrain.ReadChunkAsync) => CallSignal.Failed,
        _ => null,
    };

    /// <inheritdoc/>
    public Task Invoke(IOutgoingGrainCallContext context) =>
        Cohort is { } cohort && context.InterfaceMethod?.DeclaringType == typeof(ISubscriberGrain) ? ObserveAsync(context, cohort) : context.Invoke();

    // Calls for chunks or history count neither as reads nor as changes (null), because their duration depends on their size.
    private static CallSignal? KindOf(string method) => method switch
    {
        nameof(ISubscriberGrain.ChangeAsync) or nameof(ISubscriberGrain.ChangeSharedAsync) => CallSignal.Change,
        nameof(ISubscriberGrain.AuthenticateAsync) or nameof(ISubscriberGrain.GetInfoAsync) or nameof(ISubscriberGrain.GetCollectionsAsync)
            or nameof(ISubscriberGrain.ListAsync) or nameof(ISubscriberGrain.GetItemsAsync) or nameof(ISubscriberGrain.SyncAsync)
            or nameof(ISubscriberGrain.ReadSharedAsync) => CallSignal.Read,
        _ => null,
    };

    private static object? ArgumentOf(IInvokable request, int index) => index < request.GetArgumentCount() ? request.GetArgument(index) : null;

    private async Task ObserveAsync(IOutgoingGrainCallContext context, Cohort cohort)
    {
        var (subscriber, method) = (context.TargetId.Key.ToString()!, context.Request.GetMethodName());
        var (first, second, isCohort) = (ArgumentOf(context.Request, 0), ArgumentOf(context.Request, 1), cohort.Contains(subscriber));
        var isLongPoll = first is SyncRequest { Wait.Ticks: > 0 } or SharedRead { Sync.Wait.Ticks: > 0 }
            || method == nameof(ISubscriberGrain.WaitForChangeAsync);
        if (isCohort && Request.Value is { } request)
            request.HasCalledCohort = true;
        var folderPath = CallContext.Current.FolderPath;
        var (start, sentAt) = (time.GetTimestamp(), time.GetUtcNow());
        CallSignal? outcome = null;
        try
        {
            await context.Invoke();
            outcome = OutcomeOf(method, context.Result);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            outcome = exception is UnavailableException { IsOnHold: true } ? CallSignal.Held : CallSignal.Failed;
            if (isCohort && exception is UnavailableException { IsFailedCheck: true })
                Counter.AddFailedCheck();
            throw;
        }
        finally
        {
            Counter.Add(isCohort, cohort.GroupOf(subscriber), KindOf(method), outcome, isLongPoll ? TimeSpan.Zero : time.GetElapsedTime(start));
        }

        var change = first is SharePass pass && second is ChangeRequest shared ? SharedChanges.Sign(pass, shared) : first as ChangeRequest;
        if (isCohort && change is not null && context.Result is ChangeResult { IsCommitted: true } result)
            receipts.Add(ChangeReceipt.Of(subscriber, change, result.Sequence, sentAt));
        else if (isCohort && cohort.ComparesReads && CanJudge(cohort, context.Result, folderPath))
            reads.Offer(subscriber, method, first, second, context.Result, folderPath, start);
    }

    // A judge of version 0.6.0 sends no routes, and expects every photo folder in a list of collections.
    private static bool CanJudge(Cohort cohort, object? result, string? folderPath) =>
        cohort.Routes is not null || folderPath is null || result is not IReadOnlyList<CollectionInfo>;
}

/// <summary>What the calls of one HTTP request have shown about it.</summary>
internal sealed class ObservedRequest
{
    public bool HasCalledCohort { get; set; }
}
