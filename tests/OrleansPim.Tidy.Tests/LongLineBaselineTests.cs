using OrleansPim.Tests.Tidy.Rules;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: a file's count of long lines may fall but not rise. Method: check small files against the baseline of an earlier version.</summary>
public sealed class LongLineBaselineTests
{
    [Theory, InlineData(0, true), InlineData(1, true), InlineData(2, true), InlineData(3, false)]
    public void A_file_passes_unless_its_count_has_risen(int longLines, bool passes)
    {
        var allowed = LongLineBaseline.Parse(LongLineBaseline.Format([NewFile(2)]));
        var file = NewFile(longLines);

        Assert.Equal(passes, !LinesAreShort.Check(file, allowed[file.Path]).Any());
    }

    [Fact]
    public void The_baseline_is_readable_and_is_regenerated_on_request()
    {
        if (Environment.GetEnvironmentVariable("PIM_REGENERATE") == "1")
            LongLineBaseline.Regenerate();

        Assert.All(LongLineBaseline.Read().Values, count => Assert.True(count > 0));
    }

    // The first line has exactly the maximum length.
    private static SourceFile NewFile(int longLines) => new(
        "silo/OrleansPim.Silo/One.Part.cs",
        string.Join('\n', Enumerable.Range(0, longLines + 1).Select(index => new string('/', LongLineBaseline.MaximumColumns + index))));
}
