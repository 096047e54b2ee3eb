using System.Text;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.JsonApi;
using OrleansPim.Gateway.Requests.Checks;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Checks;

/// <summary>A whole gateway in which a test plants a bug between the grain and the checks: around a DAV method, or in a JSON model.</summary>
public sealed class FaultyGateway : IAsyncLifetime
{
    private Task<bool> _isMarked = Task.FromResult(false);

    public FaultyGateway() => Host = new GatewayHost { Configure = Plant, ExpectsFailedChecks = true };

    public GatewayHost Host { get; }

    /// <summary>Runs in place of a DAV method, which it is given.</summary>
    internal Func<DavCall, Func<DavCall, Task>, Task>? Bug { get; set; }

    /// <summary>Replaces the value of a JSON property, given its name.</summary>
    internal Func<string, object?, object?>? JsonBug { get; set; }

    /// <summary>Whether the newest DAV request was marked for the rollout.</summary>
    public Task<bool> IsMarked => _isMarked;

    /// <summary>How many checks have failed.</summary>
    public double Count => ((string[])["listing", "sync", "body", "change"]).Sum(reason => Host.Meters.Read("pim.failed_checks", $"reason={reason}")!.Value);

    public ValueTask InitializeAsync() => Host.InitializeAsync();

    public ValueTask DisposeAsync() => Host.DisposeAsync();

    /// <summary>Returns a bug that alters the body of a response. Each character of the text is one byte.</summary>
    internal static Func<DavCall, Func<DavCall, Task>, Task> Rewriting(Func<string, string> alter) => async (call, method) =>
    {
        var (features, written) = (call.Http.Features, new MemoryStream());
        var real = features.GetRequiredFeature<IHttpResponseBodyFeature>();
        features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(written));
        await method(call);
        features.Set(real);
        var text = Encoding.Latin1.GetString(written.ToArray());
        var altered = Encoding.Latin1.GetBytes(alter(text));
        call.Http.Response.ContentLength = call.Http.Response.ContentLength is null ? null : altered.Length;
        foreach (var part in altered.Chunk(CheckedResponse.HeldLength))
            await real.Writer.WriteAsync(part, call.Cancellation);
    };

    /// <summary>Sends a request with a bug, and asserts that a check withheld the response, and counted it once.</summary>
    /// <returns>Whether the connection broke. Otherwise the response was a 503.</returns>
    internal async Task<bool> AssertWithheldAsync(Func<DavCall, Func<DavCall, Task>, Task>? bug, Func<Task<Answer>> send)
    {
        var (counted, isBroken) = (Count, false);
        Bug = bug;
        try
        {
            var answer = await send();
            Assert.Equal(503, answer.Code);
            Assert.True(answer.Headers.ContainsKey("Retry-After"));
            Assert.Null(answer.ETag);
        }
        catch (HttpRequestException)
        {
            isBroken = true;
        }
        finally
        {
            (Bug, JsonBug) = (null, null);
        }

        Assert.True(bug is null || await IsMarked);
        Assert.Equal(counted + 1, Count);
        return isBroken;
    }

    private void Plant(IServiceCollection services)
    {
        foreach (var real in services.Where(service => service.ServiceType == typeof(IDavMethod)).ToList())
        {
            services[services.IndexOf(real)] = ServiceDescriptor.Singleton<IDavMethod>(provider =>
                new FaultyMethod(this, (IDavMethod)(real.ImplementationFactory?.Invoke(provider)
                    ?? ActivatorUtilities.CreateInstance(provider, real.ImplementationType!))));
        }

        services.ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolver = new DefaultJsonTypeInfoResolver().WithAddedModifier(type =>
        {
            foreach (var property in type.Type.Assembly == typeof(ItemModel).Assembly ? type.Properties : [])
            {
                var read = property.Get!;
                property.Get = model => JsonBug is { } bug ? bug(property.Name, read(model)) : read(model);
            }
        }));
    }

    private sealed class FaultyMethod(FaultyGateway gateway, IDavMethod real) : IDavMethod
    {
        public string Verb => real.Verb;

        public Task HandleAsync(DavCall call)
        {
            var (http, marked) = (call.Http, new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously));
            gateway._isMarked = marked.Task;
            http.Response.OnCompleted(() =>
            {
                marked.SetResult(http.Items[ResponseChecks.FailedItem] is true);
                return Task.CompletedTask;
            });
            return gateway.Bug is { } bug ? bug(call, real.HandleAsync) : real.HandleAsync(call);
        }
    }
}
