using System.Globalization;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway;

namespace OrleansPim.Silo.Runtime;

/// <summary>Answers phones with 503 as long as the gateway cannot serve, such as before it has found its first silo.</summary>
internal static class SiloAbsence
{
    /// <summary>Puts it before everything else.</summary>
    public static void UseSiloAbsence(this WebApplication application)
    {
        var started = application.Lifetime.ApplicationStarted;
        application.RefuseWhile(() => !started.IsCancellationRequested);
    }

    /// <summary>Answers 503 while a condition holds.</summary>
    public static void RefuseWhile(this WebApplication application, Func<bool> isUnavailable)
    {
        var options = application.Services.GetRequiredService<IOptions<GatewayOptions>>().Value;
        application.Use(next => context => isUnavailable() ? RefuseAsync(context, options) : next(context));
    }

    /// <summary>Answers one request with 503.</summary>
    public static Task RefuseAsync(HttpContext context, GatewayOptions options)
    {
        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        context.Response.Headers.RetryAfter = ((long)options.RetryAfter.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        return context.Response.WriteAsync("The service is temporarily unavailable. Your data is safe. Please try again later.\n", context.RequestAborted);
    }
}
