namespace OrleansPim.ClusterTests.Regressions;

/// <summary>Switches regressions on and off in running processes of the <see cref="BadBuild"/>, by files in a folder.</summary>
internal sealed class RegressionSwitches : IDisposable
{
    /// <summary>The code that each patched assembly gets.</summary>
    public const string Source = $$"""
        internal static class RegressionSwitch
        {
            private static readonly string Folder = Environment.GetEnvironmentVariable("{{Variable}}")!;

            public static bool IsOn(string name) =>
                File.Exists(Path.Combine(Folder, name)) && Directory.CreateDirectory(Path.Combine(Folder, name + "{{Ran}}")) is not null;
        }
        """;

    private const string Variable = "REGRESSION_SWITCHES", Ran = ".ran";

    private readonly TemporaryFolder _folder = new();

    /// <summary>The variable that a process of the bad build needs.</summary>
    public (string Name, string Value) Setting => (Variable, _folder.Path);

    /// <summary>Replaces the placeholder in the text of an edit.</summary>
    public static string Insert(Regression regression, string text) =>
        text.Replace("REGRESSION", $"global::RegressionSwitch.IsOn(\"{regression.Name}\")", StringComparison.Ordinal);

    public void TurnOn(Regression regression) => File.WriteAllBytes(PathOf(regression), []);

    public void TurnOff(Regression regression) => File.Delete(PathOf(regression));

    /// <summary>Whether a process has run the regression's code.</summary>
    public bool HasRun(Regression regression) => Directory.Exists(PathOf(regression) + Ran);

    public void AssertHasRun(Regression regression) => Assert.True(HasRun(regression), $"Nothing has triggered the regression '{regression.Name}'.");

    public void Dispose() => _folder.Dispose();

    private string PathOf(Regression regression) => Path.Combine(_folder.Path, regression.Name);
}
