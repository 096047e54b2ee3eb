using System.Globalization;
using System.Reflection;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Silo.Rollouts.Trials;

namespace OrleansPim.Silo.Rollouts.Decisions;

/// <summary>Stands between a trial and another subscriber or the mail server. It passes reads on, and only records any other call, which succeeds.</summary>
#pragma warning disable CA1852 // DispatchProxy derives from it.
internal class TrialProxy : DispatchProxy
#pragma warning restore CA1852
{
    private static readonly MethodInfo FromResult = typeof(Task).GetMethod(nameof(Task.FromResult))!;

    /// <summary>With this age, the directory of addresses answers from its last round. A new round would delay the real messages' lookups.</summary>
    private static readonly TimeSpan AnyRound = TimeSpan.FromDays(1);

    private object _real = null!;
    private string _name = null!;
    private SentCalls _sent = null!;

    public static T Of<T>(T real, string name, SentCalls sent)
        where T : class
    {
        var proxy = Create<T, TrialProxy>();
        var own = (TrialProxy)(object)proxy;
        own._real = real;
        own._name = name;
        own._sent = sent;
        return proxy;
    }

    /// <inheritdoc/>
    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        var method = targetMethod!;
        var isGetter = method.Name.StartsWith("get_", StringComparison.Ordinal);
        if (isGetter || CallValues.IsRead(method.Name))
        {
            var answer = Read(method, args);
            if (answer is Task read)
                _sent.Reads.Add(read);
            return answer;
        }

        _sent.Add(method.Name, _name, args ?? []);
        if (method.ReturnType.GenericTypeArguments is not [var result])
            return Task.CompletedTask;

        if (!result.IsValueType)
            throw new UnavailableException("A trial changes no other subscriber.");
        return FromResult.MakeGenericMethod(result).Invoke(null, [SuccessOf(result)]);
    }

    private static object? SuccessOf(Type result) => Activator.CreateInstance(result) switch
    {
        DeliveryStatus => DeliveryStatus.Delivered,
        MailOutcome => MailOutcome.Accepted,
        bool => true,
        var other => other,
    };

    private object? Read(MethodInfo method, object?[]? args)
    {
        var isLookup = method.Name == nameof(ISchedulingOutlet.FindCandidatesAsync);
        if (isLookup && _real is ISchedulingOutlet outlet && args is [string address, .., CancellationToken stop])
            return outlet.FindCandidatesAsync(address, AnyRound, stop);
        return method.Invoke(_real, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
    }
}

/// <summary>The calls that one trial has made to the outside. Not thread-safe: all calls on the trial's scheduler.</summary>
internal sealed class SentCalls
{
    private readonly List<(string Method, string Target, object?[] Arguments)> _changes = [];

    public List<Task> Reads { get; } = [];

    /// <summary>Whether a read has failed without a refusal, so that the trial may have decided without its answer.</summary>
    public bool HasFailedRead => Reads.Exists(read => !read.IsCompletedSuccessfully && read.Exception?.InnerException is not InvalidException);

    public void Add(string method, string target, object?[] arguments) => _changes.Add((method, target, arguments));

    /// <summary>Adds the changes. Only their order for one target counts.</summary>
    public void AddTo(Dictionary<string, string> values)
    {
        values["messages"] = _changes.Count.ToString(CultureInfo.InvariantCulture);
        foreach (var calls in _changes.GroupBy(change => (change.Method, change.Target)))
        {
            var arguments = calls.Select(change => change.Arguments.Where(argument => argument is not CancellationToken));
            CallValues.Add(values, $"messages.{calls.Key.Method}[{CallValues.Hash(calls.Key.Target)}]", arguments);
        }
    }
}
