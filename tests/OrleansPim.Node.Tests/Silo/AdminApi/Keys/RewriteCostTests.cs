using System.Globalization;
using System.Text.Json;
using OrleansPim.Client.Administration;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.AdminApi.Keys;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Silo.AdminApi.Keys;

/// <summary>Goal: the commands and the bill state the same cost. Method: compute the page's rows, and compare the prices with the bill's inputs.</summary>
public sealed class RewriteCostTests
{
    private static readonly StorePrices[][] Placements =
    [
        [StorePrices.Azure, StorePrices.Azure, StorePrices.Azure], [StorePrices.S3, StorePrices.S3, StorePrices.S3],
        [StorePrices.Azure, StorePrices.S3, StorePrices.S3],
    ];

    [Theory]
    [InlineData("a rotation, which leaves the photos", 90_000_000, 2_000_000_000_000)]
    [InlineData("the photos, in addition", 190_734_863, 200_000_000_000_000)]
    public void Bill_has_the_figures_of_the_estimate(string row, long blobs, long bytes)
    {
        var estimates = Array.ConvertAll(
            Placements, regions => RewriteCost.Estimate(regions, blobs, bytes, silos: 3, new SupervisorOptions().VerificationBytesPerSecond));

        var page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "reference", "bill.md"));

        Assert.Contains($"| {row} | {Row(one => one.Dollars)} |", page, StringComparison.Ordinal);
        Assert.Contains($"| old versions of that | {Row(one => one.OldVersionDollars)} |", page, StringComparison.Ordinal);

        string Row(Func<RewriteEstimate, double> dollars) =>
            string.Join(" | ", estimates.Select(one => (Math.Round(dollars(one) / 100) * 100).ToString("N0", CultureInfo.InvariantCulture)));
    }

    [Fact]
    public void Estimate_names_the_time_and_both_prices() => Assert.Equal(
        "Rewriting all 546 TiB in the regions takes about 34 days, in the background. "
        + "At list prices it costs about $19,399, and $15,392 for the old versions (docs/reference/bill.md).",
        RewriteCost.Estimate(Placements[0], 190_734_863, 200_000_000_000_000, silos: 3, 64 << 20).Describe());

    [Theory, InlineData("azure"), InlineData("amazon")]
    public void Prices_are_those_of_the_bill(string provider)
    {
        using var inputs = JsonDocument.Parse(
            File.ReadAllText(Path.Combine(Repository.Root, "tests", "OrleansPim.Benchmarks", "Bill", "bill.json")),
            new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip });
        var prices = provider == "azure" ? StorePrices.Azure : StorePrices.S3;

        var listed = inputs.RootElement.GetProperty("providers").GetProperty(provider).Deserialize<StorePrices>(JsonSerializerOptions.Web);

        Assert.Equal(prices with { DaysOfOldVersions = 0 }, listed);
    }
}
