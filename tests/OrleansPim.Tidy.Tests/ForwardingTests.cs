using OrleansPim.Tests.Tidy.Rules;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: only forwarding is exempt from the size limits. Method: both rules judge a class that repeats one line 500 times.</summary>
public sealed class ForwardingTests
{
    private const string Forwarder = "public int Get(int id) => _next.Get(id);";

    private static readonly ISourceRule[] Rules = [new TypesAreShort(), new FilesAreShort()];

    [Fact]
    public void Class_that_only_forwards_has_no_limit() => Assert.All(Rules, rule => Assert.Empty(rule.Check(Repeat(Forwarder))));

    [Theory]
    [InlineData("public int Get(int id) { Check(id); return _next.Get(id); }")]
    [InlineData("public int Get(int id) => id > 0 ? _next.Get(id) : 0;")]
    [InlineData("public int Get(int id) => _all.Where(IsOpen).ElementAt(id);")]
    [InlineData("public int Get(int id) => Run(() => { return id; });")]
    [InlineData("public int Get(int id) => Run(id switch { _ => 0 });")]
    [InlineData("public int Get(int id) => _next.Get();")]
    [InlineData("private int Get(int id) => _next.Get(id);")]
    [InlineData("void Work() { } " + Forwarder)]
    [InlineData("int _field;\n" + Forwarder)]
    public void Other_members_keep_the_limit(string line) => Assert.All(Rules, rule => Assert.NotEmpty(rule.Check(Repeat(line))));

    private static SourceFile Repeat(string line) =>
        new("silo/OrleansPim.Silo/Long.cs", $"class Long\n{{\n{string.Join('\n', Enumerable.Repeat(line, 500))}\n}}");
}
