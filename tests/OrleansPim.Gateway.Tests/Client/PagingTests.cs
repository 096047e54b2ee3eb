using OrleansPim.Client;
using OrleansPim.Contracts.Errors;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: a list ends only where its source says so. Method: scripted pages.</summary>
public sealed class PagingTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Empty_page_and_a_cursor_of_zero_do_not_end_the_list() =>
        Assert.Equal("abc", string.Concat(await Read(("a", 0), ("", 1), ("bc", null)).ToListAsync(Stop)));

    [Fact]
    public async Task Failure_of_a_later_page_is_thrown() =>
        await Assert.ThrowsAsync<UnavailableException>(async () => await Read(("a", 0)).ToListAsync(Stop));

    [Fact]
    public async Task Page_is_read_only_when_it_is_needed() => Assert.Equal(["a"], await Read(("a", 0)).Take(1).ToListAsync(Stop));

    // A page's cursor is its index. Reading beyond the script fails.
    private static IAsyncEnumerable<string> Read(params (string Text, int? After)[] pages) => Paging
        .ReadAsync(
            (int? after) => (after + 1 ?? 0) is var index && index < pages.Length ? Task.FromResult(pages[index]) : throw new UnavailableException("Down."),
            page => page.After)
        .Select(page => page.Text);
}
