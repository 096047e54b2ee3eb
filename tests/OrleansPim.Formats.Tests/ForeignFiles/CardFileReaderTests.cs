using System.Text;
using OrleansPim.Formats.ForeignFiles;

namespace OrleansPim.Tests.Formats.ForeignFiles;

public sealed class CardFileReaderTests
{
    private const string One = "BEGIN:VCARD\r\nFN:1\r\nEND:VCARD\r\n";
    private const string Two = "begin:vcard\nFN:2\nend:vcard \n";

    [Theory]
    [InlineData(One + Two, new[] { One, Two })]
    [InlineData("\uFEFF" + One + "\r\n\r\nnoise\r\n" + Two, new[] { One, Two })]
    [InlineData("BEGIN:VCARD\r\nFN:no end\r\n" + One, new[] { "BEGIN:VCARD\r\nFN:no end\r\n", One })]
    [InlineData("BEGIN:VCARD\r\nFN:1\r\nEND:VCARD", new[] { "BEGIN:VCARD\r\nFN:1\r\nEND:VCARD" })]
    [InlineData(One + "BEGIN:VCARD\r\nFN:cut", new[] { One, "BEGIN:VCARD\r\nFN:cut" })]
    [InlineData("no card", new string[0])]
    [InlineData("", new string[0])]
    public async Task Cards_are_read_one_after_the_other(string file, string[] cards) => Assert.Equal(cards, await ReadAsync(file, 1_000));

    /// <summary>Goal: one contact that is too long costs that contact only. Method: many lines, and one line without an end in sight.</summary>
    [Theory]
    [InlineData(10_000, "x\r\n")]
    [InlineData(100_000, "x")]
    public async Task What_follows_a_card_that_is_too_long_is_read(int count, string text)
    {
        var noise = string.Concat(Enumerable.Repeat(text, count));

        var cards = await ReadAsync($"{One}BEGIN:VCARD\r\nNOTE:{noise}\r\nEND:VCARD\r\n{Two}", 1_000);

        Assert.Equal([One, null, Two], cards);
    }

    /// <summary>Goal: a portrait in one line costs what it is long, not the square of that. Method: the longest contact that can be allowed; a minute and more, when all of it was searched anew with every 4 KB that came in.</summary>
    [Fact]
    public async Task A_line_of_very_many_bytes_is_searched_once()
    {
        const int Length = 64 * 1024 * 1024;
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(20));
        var file = new byte[Length];
        "BEGIN:VCARD\n"u8.CopyTo(file);

        var card = await new CardFileReader(new MemoryStream(file), Length).ReadAsync(patience.Token);

        Assert.Equal(Length, card?.Length);
    }

    /// <returns><see langword="null"/> for one that is too long.</returns>
    private static async Task<List<string?>> ReadAsync(string file, int maximumLength)
    {
        var reader = new CardFileReader(new MemoryStream(Encoding.UTF8.GetBytes(file)), maximumLength);
        var cards = new List<string?>();
        while (await reader.ReadAsync(CancellationToken.None) is { } card)
            cards.Add(reader.IsTooLong ? null : Encoding.UTF8.GetString(card));
        return cards;
    }
}
