using System.Diagnostics;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansPim.Client;
using OrleansPim.Client.Testing;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: a front end sees how the service is by the means of .NET. Method: its health checks and its activities, on the service in memory and on a silo that has died.</summary>
public sealed class PimHealthCheckTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Service_that_answers_is_healthy()
    {
        await using var pim = new InMemoryPim();

        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(pim.Client)).Status);
    }

    [Fact]
    public async Task Service_of_which_no_silo_answers_is_not_and_says_why()
    {
        var grains = DispatchProxy.Create<IGrainFactory, MemoryGrainFactory>();
        ((MemoryGrainFactory)(object)grains).Find = _ => DispatchProxy.Create<ISubscriberGrain, DeadSilo>();
        await using var services = new ServiceCollection().AddSingleton(grains).AddOrleansPimClient(options => options.RetryBudget = TimeSpan.Zero).BuildServiceProvider();

        var result = await CheckAsync(services.GetRequiredService<PimClient>());

        Assert.Equal(HealthStatus.Unhealthy, result.Status);
        Assert.Contains("silo", result.Description, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_call_is_one_activity_that_names_no_subscriber()
    {
        var spans = new List<Activity>();
        using var parent = new Activity("test").Start();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == ClientTrace.SourceName,
            Sample = (ref ActivityCreationOptions<ActivityContext> options) => options.Parent.TraceId == parent.TraceId ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStopped = spans.Add,
        };
        ActivitySource.AddActivityListener(listener);
        await using var pim = new InMemoryPim();
        var ann = pim.Client.Operator.Subscriber(SubscriberId.Parse("ann"));

        await Assert.ThrowsAsync<InvalidException>(() => ann.GetCollectionsAsync(Stop));
        await ann.ProvisionAsync(new DeviceId("phone"), Stop);

        Assert.Equal(["pim GetCollections", "pim Provision"], spans.Select(span => span.OperationName));
        Assert.Equal([ActivityStatusCode.Error, ActivityStatusCode.Unset], spans.Select(span => span.Status));
        Assert.DoesNotContain(spans.SelectMany(span => span.Tags), tag => tag.Value == "ann");
    }

    private static Task<HealthCheckResult> CheckAsync(PimClient client)
    {
        var check = new PimHealthCheck(client);
        return check.CheckHealthAsync(new HealthCheckContext { Registration = new HealthCheckRegistration("pim", check, HealthStatus.Unhealthy, tags: null) }, Stop);
    }
}
