using OrleansPim.Client;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: the library sends a put without guests directly. Method: record its grain calls, and the stack on which they are made.</summary>
public sealed class PlainPutTests
{
    [Fact]
    public async Task Conditional_put_of_an_event_does_not_pass_through_scheduling()
    {
        await using var pim = new CountedPim();
        var (ann, stop, stack) = (await pim.AddAsync("ann"), TestContext.Current.CancellationToken, string.Empty);
        var body = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:x\r\nBEGIN:VEVENT\r\nUID:a\r\nDTSTART:20260101T000000Z\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"u8;
        var put = ItemFormat.ToPut(CollectionId.Calendar, new ItemName("a.ics"), body.ToArray()) with { Scheduling = SchedulingIntent.Default };
        var stored = await ann.ChangeAsync(CountedPim.Phone, [put], stop);
        pim.Replace = _ =>
        {
            stack = Environment.StackTrace;
            return null;
        };

        var result = await ann.ChangeAsync(CountedPim.Phone, [put with { IfMatch = stored.Outcomes[0].ETag }], stop);

        Assert.Null(result.Refusal);
        Assert.Equal([nameof(ISubscriberGrain.ChangeAsync), nameof(ISubscriberGrain.ChangeAsync)], pim.TakeCalls());
        Assert.Contains(nameof(PlainPutTests), stack, StringComparison.Ordinal);
        Assert.DoesNotContain(nameof(ScheduleTagRule), stack, StringComparison.Ordinal);
    }
}
