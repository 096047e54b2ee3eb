using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Monitoring.Logs;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Silo.Monitoring.Logs;

/// <summary>Goal: kept messages are useful, bounded and anonymous, at any level. Method: the node's logging services on a test clock.</summary>
public sealed class RecentLogsTests : IDisposable
{
    private static readonly TextRedactor Redactor = new(["beta"]);

    private readonly TestClock _clock = new();
    private readonly ServiceProvider _services;

    public RecentLogsTests() => _services = new ServiceCollection().AddSingleton<TimeProvider>(_clock)
        .AddLogging(logging => logging.SetMinimumLevel(LogLevel.Information).AddFilter("OrleansPim.Grains", LogLevel.Error)
            .AddFilter<SilentProvider>("Microsoft", LogLevel.Warning).AddProvider(new SilentProvider()))
        .AddNodeLogs().BuildServiceProvider();

    public void Dispose() => _services.Dispose();

    [Theory]
    [InlineData("ann", "…")]
    [InlineData("1234", "…")]
    [InlineData("https://ann:secret@example.org/ann?sig=1", "…")]
    [InlineData("No space left on device : '/data/ann'", "No space left on device : '/…'")]
    [InlineData("beta: Connection refused (192.0.2.7:443)", "beta: Connection refused (…)")]
    [InlineData("Connection refused +1 555 0100", "Connection refused …")]
    [InlineData("Connection refused 12 Zaphod", "Connection refused …")]
    [InlineData("The regions did not accept the audit entry within 3 s.", "The regions did not accept the audit entry within 3 s.")]
    [InlineData("‹0123456789ab› Müller 王", "‹0123456789ab› …")]
    public void Text_keeps_only_the_programs_own_phrases(string text, string expected) => Assert.Equal(expected, Redactor.Redact(Input(text)));

    [Fact]
    public void Message_keeps_its_template_and_safe_values_and_nothing_of_its_input()
    {
        var logger = Logger("OrleansPim.Silo");
        var failure = new InvalidOperationException(Input("zaphod"), Assert.Throws<FormatException>(() => int.Parse(Input("zaphod"), provider: null)));

        LoggerMessage.Define<RegionName, int, SubscriberId, IPAddress, string>(LogLevel.Error, 7, "{Region} failed {Count} times: {Who} {From} {Reason}")(
            logger, new RegionName("gamma"), 3, SubscriberId.Parse(Input("zaphod")), IPAddress.Parse("192.0.2.7"), Input("zaphod"), failure);
        logger.Log(LogLevel.Error, 8, new Dictionary<string, object?> { ["{OriginalFormat}"] = Input("zaphod") }, null, (_, _) => Input("zaphod"));

        var log = Render();
        Assert.Contains("Error OrleansPim.Silo[7] gamma failed 3 times: … … …\n", log, StringComparison.Ordinal);
        Assert.Contains("System.FormatException: The input string '…' was not in a correct format.\n      at System.", log, StringComparison.Ordinal);
        Assert.Contains("[8] …", log, StringComparison.Ordinal);
        Assert.DoesNotContain("zaphod", log, StringComparison.Ordinal);
    }

    [Fact]
    public void Flood_of_messages_is_bounded_and_does_not_displace_its_cause()
    {
        var logger = Logger("OrleansPim.Silo");
        LoggerMessage.Define(LogLevel.Error, 1, "The cause.")(logger, null);

        for (var number = 0; number < 2 * RecentLogs.Capacity; number++)
        {
            LoggerMessage.Define<string>(LogLevel.Warning, 2, "A symptom: {Kind}")(logger, new string('x', 10_000), null);
            LoggerMessage.Define(LogLevel.Information, 3, string.Intern($"Step {number}."))(logger, null);
        }

        Assert.StartsWith(
            $"# {1 + RecentLogs.MaximumRepeats + RecentLogs.Capacity} of {1 + (4 * RecentLogs.Capacity)} messages", Render(), StringComparison.Ordinal);
        Assert.InRange(Render().Length, 0, 100_000);
        Assert.Contains("The cause.", Render(40_000), StringComparison.Ordinal);
        Assert.InRange(Render(40_000).Length, 0, 40_100);
    }

    [Theory, InlineData("OrleansPim", "OrleansPim.Grains.Subscribers"), InlineData("Microsoft", "Microsoft.AspNetCore")]
    public void Level_overrides_more_specific_rules_until_the_newest_override_expires(string prefix, string category)
    {
        var (logger, levels) = (Logger(category), _services.GetRequiredService<LogLevelSwitch>());
        Assert.False(logger.IsEnabled(LogLevel.Information));

        levels.Set("trace", prefix, TimeSpan.FromHours(1));
        levels.Set("debug", prefix, TimeSpan.FromHours(3));
        _clock.Advance(TimeSpan.FromHours(2));

        Assert.Equal((true, false), (logger.IsEnabled(LogLevel.Debug), logger.IsEnabled(LogLevel.Trace)));
        Assert.False(Logger("System.Net").IsEnabled(LogLevel.Debug));
        _clock.Advance(TimeSpan.FromHours(1));
        Assert.False(logger.IsEnabled(LogLevel.Information));
        Assert.Null(levels.Current);
    }

    // A copy, as a request would bring it: a literal of the test would count as the program's own text.
    private static string Input(string text) => new(text.AsSpan());

    private ILogger Logger(string category) => _services.GetRequiredService<ILoggerFactory>().CreateLogger(category);

    private string Render(int limit = int.MaxValue) => _services.GetRequiredService<RecentLogs>().Render(Redactor, limit);

    private sealed class SilentProvider : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
        }

        public void Dispose()
        {
        }
    }
}
