using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Tests.Gateway.Mail;
using OrleansPim.Tests.Silo.Desk;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: an operator can test mail, and sees why it fails. Method: <c>pim</c> against a running node with a mail server on loopback.</summary>
[Trait("Category", "Slow")]
public sealed class MailCommandTests(DeskNode desk) : IClassFixture<DeskNode>
{
    [Fact]
    public async Task Test_mail_is_sent_or_fails_with_its_cause_and_is_counted()
    {
        using var http = desk.Node.NewAdministrationClient();

        var sent = await CommandLine.RunAsync(desk.Node, "mail", "test", "sre+test@example.org");
        var refused = await CommandLine.RunAsync(desk.Node, "mail", "test", MailServer.Unknown);
        var busy = await CommandLine.RunAsync(desk.Node, "mail", "test", MailServer.Busy);
        var invalid = await CommandLine.RunAsync(desk.Node, "mail", "test", "sre");

        Assert.Equal((0, 1, 1, 2), (sent.ExitCode, refused.ExitCode, busy.ExitCode, invalid.ExitCode));
        Assert.Equal("Test mail", (await desk.ReadMailAsync("sre+test@example.org")).Subject);
        Assert.Matches("(?s)550.*known", refused.Output);
        Assert.Contains("451", busy.Output, StringComparison.Ordinal);
        var metrics = await http.GetStringAsync(new Uri("/metrics", UriKind.Relative), TestContext.Current.CancellationToken);
        Assert.Contains("pim_mail_messages_total{", metrics, StringComparison.Ordinal);
        Assert.Equal([("sent", 1L), ("retried", 0L), ("failed", 2L)], ReadOwnCounts());
    }

    // The route /metrics adds up the nodes of parallel tests.
    private List<(string, long)> ReadOwnCounts()
    {
        var (meters, counts) = (desk.Node.Node.Services.GetRequiredService<IMeterFactory>(), new List<(string, long)>());
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, own) =>
        {
            if (instrument.Name == "pim.mail.messages" && instrument.Meter.Scope == meters)
                own.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, count, tags, _) => counts.Add(($"{tags[0].Value}", count)));
        listener.Start();
        listener.RecordObservableInstruments();
        return counts;
    }
}
