using Microsoft.Extensions.Logging;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication;
using OrleansPim.Silo.Monitoring.Traces;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Silo.Monitoring.Traces;

/// <summary>Goal: Orleans' own messages name no subscriber. Method: its ways to print a grain, for every grain type with a string key.</summary>
public sealed class AliasingLoggerFactoryTests
{
    private const string Id = "zaphod.4917@example.org";

    public static TheoryData<string> GrainTypes =>
    [
        .. new[] { typeof(SubscriberGrain).Assembly, typeof(AliasingLoggerFactory).Assembly }.SelectMany(assembly => assembly.GetTypes())
            .Where(type => !type.IsAbstract && type.IsSubclassOf(typeof(Grain)) && type.IsAssignableTo(typeof(IGrainWithStringKey)))
            .Select(type => type.Name[..^nameof(Grain).Length].ToLowerInvariant()),
    ];

    [Theory, InlineData("OrleansPim.Gateway.Requests.FailureAnswer"), InlineData("Microsoft.AspNetCore.Server.Kestrel")]
    public void An_exception_of_Orleans_has_the_alias_in_any_category(string category)
    {
        var log = new GatewayLog(category);
        using var inner = new LoggerFactory([log]);
        using var factory = new AliasingLoggerFactory(inner);
        var failure = new InvalidOperationException("The call failed.", new TimeoutException($"No response from subscriber/{Id}"));

        factory.CreateLogger(category).Log(LogLevel.Error, default, "A request failed.", failure, (text, _) => text);

        Assert.DoesNotContain("zaphod", Assert.Single(log.Lines), StringComparison.Ordinal);
        Assert.Contains($"No response from subscriber/{LogAlias.Of(Id)}", log.Lines.Single(), StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(GrainTypes))]
    public void A_warning_of_Orleans_has_the_alias_in_place_of_the_id(string type)
    {
        var log = new GatewayLog("Orleans");
        using var inner = new LoggerFactory([log]);
        using var factory = new AliasingLoggerFactory(inner);
        var activation = $"[Activation: S127.0.0.1:1:1/{type}/{Id}@{Guid.Empty:N}#GrainType=X]";

        factory.CreateLogger("Orleans.Runtime.Scheduler").Log(
            LogLevel.Warning, default, activation, new TimeoutException($"No response from {type}/{Id}"), (text, _) => text);

        var line = Assert.Single(log.Lines);
        Assert.DoesNotContain("zaphod", line, StringComparison.Ordinal);
        Assert.Contains($"{type}/{LogAlias.Of(Id)}@{Guid.Empty:N}", line, StringComparison.Ordinal);
        Assert.EndsWith($"No response from {type}/{LogAlias.Of(Id)}", line, StringComparison.Ordinal);
    }
}
