using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Silo.AdminApi;
using OrleansPim.Silo.Monitoring.Health;

namespace OrleansPim.Tests.Silo.AdminApi;

/// <summary>Goal: an endpoint that calls a grain directly answers 503 when Orleans fails, never 500. Method: the filter of a running node.</summary>
[Collection(NodeCollection.Name)]
public sealed class ProblemFilterTests(RunningNode node)
{
    [Theory, InlineData("GET", false), InlineData("POST", true)]
    public async Task Error_of_the_grain_directory_becomes_503(string method, bool isOutcomeUnknown)
    {
        var filter = new ProblemFilter(node.Node.Services.GetRequiredService<Readiness>());
        var http = new DefaultHttpContext { Request = { Method = method } };

        var result = await filter.InvokeAsync(EndpointFilterInvocationContext.Create(http), _ => throw new OrleansException("The hop limit is reached."));

        var problem = Assert.IsType<ProblemHttpResult>(result);
        Assert.Equal((StatusCodes.Status503ServiceUnavailable, "2"), (problem.StatusCode, http.Response.Headers.RetryAfter.ToString()));
        Assert.Equal(isOutcomeUnknown, problem.ProblemDetails.Detail!.StartsWith("The outcome is unknown", StringComparison.Ordinal));
    }
}
