using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Errors;
using OrleansPim.Silo.AdminApi;

namespace OrleansPim.Tests.Silo.AdminApi;

/// <summary>Goal: an endpoint that calls a grain directly answers 503 when Orleans fails, never 500. Method: the filter of a running node.</summary>
[Collection(NodeCollection.Name)]
public sealed class ProblemFilterTests(RunningNode node)
{
    [Theory, InlineData("GET", false), InlineData("POST", true)]
    public async Task Error_of_the_grain_directory_becomes_503(string method, bool isOutcomeUnknown)
    {
        var filter = ActivatorUtilities.CreateInstance<ProblemFilter>(node.Node.Services);
        var http = new DefaultHttpContext { Request = { Method = method } };

        var result = await filter.InvokeAsync(EndpointFilterInvocationContext.Create(http), _ => throw new OrleansException("The hop limit is reached."));

        var problem = Assert.IsType<ProblemHttpResult>(result);
        Assert.Equal((StatusCodes.Status503ServiceUnavailable, "2"), (problem.StatusCode, http.Response.Headers.RetryAfter.ToString()));
        Assert.Equal(isOutcomeUnknown, problem.ProblemDetails.Detail!.StartsWith("The outcome is unknown", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Full_queue_of_history_reads_is_503_and_not_bad_input()
    {
        var filter = ActivatorUtilities.CreateInstance<ProblemFilter>(node.Node.Services);
        var http = new DefaultHttpContext();

        var result = await filter.InvokeAsync(
            EndpointFilterInvocationContext.Create(http), _ => throw new InvalidException(InvalidReason.HistoryReadLimit, "Too many."));

        Assert.Equal((503, "2"), (Assert.IsType<ProblemHttpResult>(result).StatusCode, http.Response.Headers.RetryAfter.ToString()));
    }

    [Theory, InlineData("/admin/token", true), InlineData("/desk/ann", false)]
    public async Task Failure_of_a_local_file_is_500_and_only_the_admin_API_names_the_file(string path, bool namesFile)
    {
        var filter = ActivatorUtilities.CreateInstance<ProblemFilter>(node.Node.Services);
        var context = EndpointFilterInvocationContext.Create(new DefaultHttpContext { Request = { Path = path } });

        var problem = Assert.IsType<ProblemHttpResult>(await filter.InvokeAsync(context, _ => throw new IOException("admin.token could not be saved.")));

        Assert.Equal((500, namesFile), (problem.StatusCode, problem.ProblemDetails.Detail!.Contains("admin.token", StringComparison.Ordinal)));
    }
}
