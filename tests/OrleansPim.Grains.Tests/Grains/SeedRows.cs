namespace OrleansPim.Tests.Grains;

/// <summary>Seeds for property tests.</summary>
internal static class SeedRows
{
    private const int InDefaultTier = 2;

    /// <summary>The seeds from 1 to <paramref name="last"/>. All but the first two are in the Slow tier.</summary>
    public static TheoryData<int> UpTo(int last) =>
        [.. Enumerable.Range(1, last).Select(seed => seed <= InDefaultTier ? new(seed) : new TheoryDataRow<int>(seed).WithTrait("Category", "Slow"))];
}
