namespace OrleansPim.Silo.Security.Actions;

/// <summary>The response to a program whose share is used up.</summary>
internal sealed class ShareRefusal(string detail) : IResult
{
    public Task ExecuteAsync(HttpContext httpContext)
    {
        // The share frees up as earlier actions become a day old, or when an owner raises it.
        httpContext.Response.Headers.RetryAfter = "3600";
        return TypedResults.Problem(detail, statusCode: StatusCodes.Status429TooManyRequests, extensions: [new(AdminActions.ReasonMember, "shareExceeded")])
            .ExecuteAsync(httpContext);
    }
}
