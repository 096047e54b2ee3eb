using System.Text.RegularExpressions;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: a search of the log for an event id finds only that event. Method: read the ids of all messages.</summary>
public sealed partial class LogRules
{
    [Fact]
    public void Every_event_id_names_one_message() => Assert.Empty(UsedTwice(
        Repository.Files(".cs").Where(path => !path.StartsWith("tests/", StringComparison.Ordinal)).Select(Repository.Read)));

    [Fact]
    public void An_event_id_of_two_messages_is_found() =>
        Assert.Equal(["12"], UsedTwice(["[LoggerMessage(12, LogLevel.Debug", "[LoggerMessage(12, LogLevel.Error", "[LoggerMessage(13, LogLevel.Error"]));

    private static IEnumerable<string> UsedTwice(IEnumerable<string> texts) =>
        texts.SelectMany(text => EventId().Matches(text)).Select(match => match.Groups[1].Value).GroupBy(id => id).Where(same => same.Count() > 1).Select(same => same.Key);

    [GeneratedRegex(@"(?:\[LoggerMessage\((?:EventId = )?|FailureEvent(?: =>| =|:) )(\d+)")]
    private static partial Regex EventId();
}
