using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>In <c>silo/</c> and <c>client/</c>, timers, file replacements, rate limits, paging and request bodies use their shared class.</summary>
/// <remarks>And no code searches the message of an exception.</remarks>
internal sealed class EachJobHasOneMechanism : ISourceRule
{
    private const string Path = "silo/OrleansPim.Silo/One.cs";

    private static readonly Mechanism[] Mechanisms =
    [
        // The portal cannot reference the node. ServiceWatch watches the periodic jobs, so it cannot be one.
        new(IsTimer, "Implement IPeriodicJob.", ["PeriodicService", "DeletionMessenger", "ServiceWatch"]),

        // These wait for events, or run loops that have their own failure handling.
        new(IsNodeService, "Implement IPeriodicJob.", ["PeriodicService", "RegionSupervision", "ServiceWatch", "VaultMerging"]),

        // SQLite writes these files itself.
        new(IsRename, "Use AtomicFile.", ["AtomicFile", "RegionCreation", "WriteAheadLog"]),
        new(IsRateLimiter, "Use KeyedCounter, which is bounded and takes a TimeProvider.", []),
        new(IsKeyedByAddress, "Use ClientAddress as the key: an IPv6 host can choose any address of its /64.", []),
        new(IsPagingLoop, "Use Paging or RegionListing.", ["RegionListing", "HeadListing"]),
        new(ReadsRequestBody, "Use BodyReader, which reserves the memory first.", ["BodyReader", "Guest", "RequestCredentials"]),
        new(SearchesMessage, "Add a reason or a flag to the exception.", []),
    ];

    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Path, "class One { void Go() { using var timer = new PeriodicTimer(period, time); } }"),
        new(Path, "class One : BackgroundService;"),
        new(Path, "class One { void Go() => File.Move(draft, path, overwrite: true); }"),
        new(Path, "class One { FixedWindowRateLimiter _limiter; }"),
        new(Path, "class One { ConcurrentDictionary<(IPAddress? Address, string User), int> _counts; }"),
        new(Path, "class One { KeyedCounter<IPAddress> _counts; }"),
        new(Path, "class One { void Go() { do { after = Read(after).After; } while (after is not null); } }"),
        new(Path, "class One { void Go() { while (true) { request = request with { After = page.After }; } } }"),
        new("client/OrleansPim.Gateway/One.cs", "class One { Stream Go() => http.Request.Body; }"),
        new("client/OrleansPim.Portal/One.cs", "class One { void Go() => request.ReadFormAsync(); }"),
        new(Path, """class One { bool Go() => failure.Message.Contains("clock"); }"""),
    ];

    public bool Covers(SourceFile file) => file.Path.Split('/')[0] is "silo" or "client";

    public IEnumerable<Finding> Check(SourceFile file) =>
        from mechanism in Mechanisms
        where !mechanism.Exempt.Contains(file.BaseName)
        from node in file.Nodes<SyntaxNode>()
        where mechanism.IsBypassedBy(node, file)
        select file.At(node, mechanism.Advice);

    private static bool IsTimer(SyntaxNode node, SourceFile file) => node is IdentifierNameSyntax { Identifier.Text: "PeriodicTimer" };

    private static bool IsNodeService(SyntaxNode node, SourceFile file) =>
        node is IdentifierNameSyntax { Identifier.Text: "BackgroundService" } && file.Path.StartsWith("silo/", StringComparison.Ordinal);

    private static bool IsRename(SyntaxNode node, SourceFile file) =>
        node is MemberAccessExpressionSyntax { Name.Identifier.Text: "Move" or "Replace" } access && $"{access.Expression}" is "File" or "System.IO.File";

    private static bool IsRateLimiter(SyntaxNode node, SourceFile file) =>
        node is SimpleNameSyntax name && name.Identifier.Text.Contains("RateLimiter", StringComparison.Ordinal);

    private static bool IsKeyedByAddress(SyntaxNode node, SourceFile file) =>
        node is GenericNameSyntax { Identifier.Text: "Dictionary" or "ConcurrentDictionary" or "HashSet" or "KeyedCounter" } table
        && $"{table.TypeArgumentList.Arguments[0]}".Contains("IPAddress", StringComparison.Ordinal);

    // A loop that assigns the cursor of a page.
    private static bool IsPagingLoop(SyntaxNode node, SourceFile file) =>
        node is AssignmentExpressionSyntax assignment
        && assignment.Right.DescendantNodesAndSelf().Any(part => part is MemberAccessExpressionSyntax { Name.Identifier.Text: "After" }
            or MemberBindingExpressionSyntax { Name.Identifier.Text: "After" } && part.Parent is not InvocationExpressionSyntax)
        && node.Ancestors().Any(outer => outer is DoStatementSyntax or WhileStatementSyntax or ForStatementSyntax);

    private static bool ReadsRequestBody(SyntaxNode node, SourceFile file) =>
        node is MemberAccessExpressionSyntax { Name.Identifier.Text: "Body" or "BodyReader" or "Form" or "ReadFormAsync" or "ReadFromJsonAsync" } access
        && $"{access.Expression}".Split('.')[^1] is "Request" or "request"
        && file.Path.Split('/')[1] is "OrleansPim.Gateway" or "OrleansPim.Portal";

    private static bool SearchesMessage(SyntaxNode node, SourceFile file) =>
        node is MemberAccessExpressionSyntax
        {
            Name.Identifier.Text: "Contains" or "StartsWith" or "EndsWith" or "IndexOf",
            Expression: MemberAccessExpressionSyntax { Name.Identifier.Text: "Message" },
        };

    private sealed record Mechanism(Func<SyntaxNode, SourceFile, bool> IsBypassedBy, string Advice, string[] Exempt);
}
