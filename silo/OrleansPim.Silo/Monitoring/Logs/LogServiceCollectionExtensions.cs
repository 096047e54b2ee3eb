using Microsoft.Extensions.Options;
using OrleansPim.Silo.Monitoring.Traces;

namespace OrleansPim.Silo.Monitoring.Logs;

/// <summary>Adds pseudonyms, the buffer of recent messages, and the switch for log levels.</summary>
internal static class LogServiceCollectionExtensions
{
    public static IServiceCollection AddNodeLogs(this IServiceCollection services) => services
        .AddSingleton<RecentLogs>()
        .AddSingleton<LogLevelSwitch>()
        .AddSingleton<IPostConfigureOptions<LoggerFilterOptions>>(node => node.GetRequiredService<LogLevelSwitch>())
        .AddSingleton<IOptionsChangeTokenSource<LoggerFilterOptions>>(node => node.GetRequiredService<LogLevelSwitch>())
        .AddSingleton<LoggerFactory>()
        .AddSingleton<ILoggerFactory, AliasingLoggerFactory>();
}
