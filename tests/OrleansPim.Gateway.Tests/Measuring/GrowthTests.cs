using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Feeds;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Portal.Contacts;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Sharing;
using TestOrder;

namespace OrleansPim.Tests.Measuring;

/// <summary>
/// Goal: no request costs the product of two input sizes. Method: both sizes grow tenfold, and the bytes that the process allocates may grow 15 times.
/// </summary>
[Collection(LoneMeasurementCollection.Name)]
public sealed class GrowthTests(GatewayHost host) : IClassFixture<GatewayHost>
{
    [Fact]
    public Task Editing_the_note_of_a_series() => AssertLinearAsync(100, size =>
        Edit(LargeItems.Series(size), fields => fields with { Note = new string('n', 20 * size) }, isRefused: size > 100));

    [Fact]
    public Task Editing_the_guests_of_a_series() => AssertLinearAsync(150, size =>
        Edit(LargeItems.Series(size), fields => fields with { Guests = [.. Enumerable.Range(0, size / 2).Select(n => $"{n}@example.org")] }, size > 150));

    [Fact]
    public Task Editing_the_title_of_a_series_with_a_long_note() => AssertLinearAsync(100, size =>
        Edit(LargeItems.Series(size, $"DESCRIPTION:\\,{new string('n', 200 * size)}\r\n"), fields => fields with { Title = "New" }, isRefused: false));

    [Fact]
    public Task Merging_a_card_whose_lines_share_a_label() => AssertLinearAsync(100, size =>
    {
        var (kept, other) = (Bytes(Samples.Card("a")), Bytes(LargeItems.Card("b", size, n => $"URL:{n}")));
        return Run(() => Assert.InRange(DoubleEndpoints.Merge(kept, other, int.MaxValue).Length, other.Length, 2 * other.Length));
    });

    [Fact]
    public Task Birthdays_of_a_card_whose_dates_share_a_label() => AssertLinearAsync(200, size =>
    {
        var card = Bytes(LargeItems.Card("a", size, _ => "X-ABDATE:2000-01-01"));
        return Run(() => Assert.Single(BirthdayEvents.Of(card, "a", null)));
    });

    [Theory]
    [InlineData(100, 0), InlineData(20, 1_000)]
    public Task Feed_whose_events_share_a_time_zone(int events, int zonePerEvent) => AssertLinearAsync(events, size =>
    {
        var file = Bytes(LargeItems.Calendar(size, size * zonePerEvent));
        return Run(size * zonePerEvent > 100_000
            ? () => Assert.True(Assert.Throws<ContentFormatException>(() => OutsideFile.Read(file, keepsReminders: false)).IsTooLarge)
            : () => Assert.Equal(size, OutsideFile.Read(file, keepsReminders: false)!.Events.Count));
    });

    [Fact]
    public Task Importing_a_card_whose_lines_share_a_label() => AssertLinearAsync(100, async size =>
    {
        var (phone, file) = (await host.NewPhoneAsync(), Bytes(LargeItems.Card("b", size, n => $"URL:{n}")));
        await phone.PutCardAsync("a.vcf", LargeItems.Card("a", 0, _ => string.Empty));
        return async () => Assert.Equal(1, (int)(await phone.ImportAsync(file))["merged"]!);
    });

    [Fact]
    public Task Importing_many_short_cards_that_match_one_long_card() => AssertLinearAsync(20, async size =>
    {
        var (phone, file) = (await host.NewPhoneAsync(), Bytes(string.Concat(Enumerable.Range(0, size).Select(n => LargeItems.Card($"{n}", 0, _ => "")))));
        await phone.PutCardAsync("a.vcf", LargeItems.Card("a", 50 * size, n => $"URL:{n}"));
        return async () => Assert.Equal(0, (await phone.ImportAsync(file)).Tally().Refused);
    });

    [Fact]
    public Task Listing_a_calendar_that_is_shared_for_reading() => AssertLinearAsync(4, async size =>
    {
        var family = await Family.NewAsync(host, "read");
        for (var number = 0; number < size; number++)
            await family.PutAsync($"{number}", $"DESCRIPTION:{new string('x', 5_000 * size)}\r\n");
        await family.Other.PropfindAsync(family.Link, 1, "<getetag/>");
        return async () => Assert.Equal(size + 2, (await family.Other.PropfindAsync(family.Link, 1, "<getetag/>")).Hrefs.Count);
    });

    /// <param name="size">The smaller size, which is run once before to warm up.</param>
    /// <param name="prepare">Makes the input of a size, and returns the work that is measured.</param>
    private static async Task AssertLinearAsync(int size, Func<int, Task<Func<Task>>> prepare)
    {
        await MeasureAsync(size);
        var (small, large) = (await MeasureAsync(size), await MeasureAsync(10 * size));

        TestContext.Current.TestOutputHelper?.WriteLine($"{small} and {large} bytes");
        Assert.InRange(large, 0, 15 * small);

        async Task<long> MeasureAsync(int one)
        {
            var work = await prepare(one);
            var before = GC.GetTotalAllocatedBytes(precise: true);
            await work();
            return GC.GetTotalAllocatedBytes(precise: true) - before;
        }
    }

    private static Task<Func<Task>> Edit(string series, Func<EventFields, EventFields> edit, bool isRefused)
    {
        var body = Bytes(series);
        var shown = EventFields.Read(body);
        var wanted = edit(shown);
        return Run(() => Assert.Equal(
            isRefused ? typeof(ItemTooLargeException) : null,
            Record.Exception(() => EventEdit.ApplyToAll(body, DatabaseClock.Utc, null, shown, wanted))?.GetType()));
    }

    private static Task<Func<Task>> Run(Action work) => Task.FromResult<Func<Task>>(() =>
    {
        work();
        return Task.CompletedTask;
    });

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
