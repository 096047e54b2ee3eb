using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>All product projects use the shared class for each common job, such as a retry, a register update or a rate limit.</summary>
/// <remarks>And no code searches the message of an exception.</remarks>
internal sealed class EachJobHasOneMechanism : ISourceRule
{
    private const string Path = "silo/OrleansPim.Silo/One.cs";
    private const string Grains = "grains/OrleansPim.Grains/One.cs";

    private static readonly string[] LostRaces = ["FencedException", "OutcomeUnknownException"];

    private static readonly Mechanism[] Mechanisms =
    [
        // The portal and the grains cannot reference the node. ServiceWatch watches the periodic jobs, so it cannot be one.
        new(IsTimer, "Implement IPeriodicJob.", ["PeriodicService", "DeletionMessenger", "HoldRegister", "ServiceWatch"]),

        // These wait for events, or run loops that have their own failure handling.
        new(IsNodeService, "Implement IPeriodicJob.", ["PeriodicService", "RegionSupervision", "ServiceWatch", "VaultMerging"]),

        // SQLite writes these files itself. FileName names a new file, and never replaces one.
        new(IsRename, "Use AtomicFile.", ["AtomicFile", "FileName", "RegionCreation", "WriteAheadLog"]),

        // The first three apply a change exactly once, by its write id or request id (rules B1 and L4). HeadRace must stop at a FencedException
        // that reports a replaced history. StateMove waits for another process's migration. SubscriberLedger only reads.
        new(IsRegisterLoop, "Use RegisterUpdate, DocumentPool.ChangeAsync or UpdateLoop.",
            ["HeadRegister", "RegisterDocument", "SubscriberChanges", "HeadRace", "StateMove", "SubscriberLedger"]),

        // Replication references no project, so its background work cannot use the classes in Contracts.
        new(IsRateLimiter, "Use LeakyBucket, or KeyedCounter for a fixed window.", ["LeakyBucket", "DeepScrubCycle", "KeyRingKeeper", "LossSearch"]),
        new(IsKeyedByAddress, "Use ClientAddress as the key: an IPv6 host can choose any address of its /64.", []),

        // These list a range of keys: they rest between pages, skip ahead, resume later, or keep several regions in step.
        new(IsPagingLoop, "Use Paging or RegionListing.",
            ["RegionListing", "HeadListing", "BlobInventory", "KeySurvey", "KeyWalk", "LossSearch", "QuickLossCheck", "RegionRecovery"]),

        // The first two probe other files to tell an unreadable file from an outage. The others restart a whole job, and not a request.
        new(RetriesStoreRequest, "Use RetryingRegionStore or Retry.", ["CheckedReads", "PacedVault", "RegionReplacement", "RestoreFailures"]),
        new(IsReportingJob, "Add a part to ProcessReport.", []),

        // NoticeOutbox cannot reference the client library.
        new(AbandonsCall, "Use WaitOrAbandonAsync.", ["CallTimeouts", "NoticeOutbox"]),
        new(ReadsRequestBody, "Use BodyReader, which reserves the memory first.", ["BodyReader", "Guest", "RequestCredentials"]),
        new(SearchesMessage, "Add a reason or a flag to the exception.", []),
    ];

    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Path, "class One { void Go() { using var timer = new PeriodicTimer(period, time); } }"),
        new(Path, "class One : BackgroundService;"),
        new(Path, "class One { void Go() => File.Move(draft, path, overwrite: true); }"),
        new(Path, "class One { FixedWindowRateLimiter _limiter; }"),
        new(Grains, "class One { double Go() => Math.Max(0, _used - (rate * time.GetElapsedTime(_at).TotalSeconds)); }"),
        new(Grains, "class One { void Go() => _credit = Math.Min(Burst, _credit + (rate * seconds)); }"),
        new(Grains, "class One { void Go() => _next = Max(_next, now) + _interval; }"),
        new(Grains, "class One { void Go() { if (time.GetElapsedTime(_start) >= Window) (_start, _count) = (time.GetTimestamp(), 0); } }"),
        new(Grains, "class One { void Go() => _sentAt.Enqueue(time.GetTimestamp()); }"),
        new(Grains, "class One { void Go() { for (;;) { try { Change(); } catch (FencedException) { } } } }"),
        new(Grains, "class One { void Go() { for (;;) { try { Change(); } catch (Exception one) when (one is OutcomeUnknownException) { } } } }"),
        new(Grains, "class One { void Go() { while (!done) done = TryStore(_register.AcquireAsync(stop)); } }"),
        new(Path, "class One { void Go() { do result = documents.TryWriteAsync(name, version, bytes, stop); while (!result.IsDone); } }"),
        new(Path, "class One { void Go() { while (!TryStore(documents.ReadAsync(name, stop))) { } } }"),
        new(Grains, "class One { void Go() { do { after = page.After; } while (after is not null); } }"),
        new(Path, "class One { ConcurrentDictionary<(IPAddress? Address, string User), int> _counts; }"),
        new(Path, "class One { KeyedCounter<IPAddress> _counts; }"),
        new(Path, "class One { void Go() { do { after = Read(after).After; } while (after is not null); } }"),
        new(Path, "class One { void Go() { while (true) { request = request with { After = page.After }; } } }"),
        new(Path, "class One { void Go() { for (var attempt = 1; ; attempt++) try { Read(); } catch (RegionUnavailableException) { } } }"),
        new(Path, "class One { void Go() { while (true) try { Read(); } catch (VaultUnavailableException) { Task.Delay(pause); } } }"),
        new(Path, "class One : IPeriodicJob { Task RunAsync() => grains.GetGrain<IOneGrain>(0).ReportAsync(counts); }"),
        new(Path, "class One { async Task Go() { call.Ignore(); await call.WaitAsync(timeout, time, stop); } }"),
        new("client/OrleansPim.Gateway/One.cs", "class One { Stream Go() => http.Request.Body; }"),
        new("client/OrleansPim.Portal/One.cs", "class One { void Go() => request.ReadFormAsync(); }"),
        new(Path, """class One { bool Go() => failure.Message.Contains("clock"); }"""),
    ];

    public bool Covers(SourceFile file) => file.IsProduct;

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

    // A loop that catches a lost race, or that takes a step of an update.
    private static bool IsRegisterLoop(SyntaxNode node, SourceFile file) => node switch
    {
        CatchClauseSyntax clause => Mentions(clause.Declaration, LostRaces) || Mentions(clause.Filter, LostRaces),
        MemberAccessExpressionSyntax { Name.Identifier.Text: "AcquireAsync" or "AcquireAfterLossAsync" or "LeadAsync" } => true,
        MemberAccessExpressionSyntax { Name.Identifier.Text: "WriteAsync" or "WriteAboveAsync" or "TryWriteAsync" or "TryWriteAboveAsync" } access =>
            Mentions(access.Expression, "register", "_register", "documents", "_documents", "heads"),
        MemberAccessExpressionSyntax { Name.Identifier.Text: "ReadAsync" } access => Mentions(access.Expression, "documents", "_documents"),
        _ => false,
    } && IsInLoop(node);

    private static bool IsRateLimiter(SyntaxNode node, SourceFile file) => node switch
    {
        SimpleNameSyntax name => name.Identifier.Text.Contains("RateLimiter", StringComparison.Ordinal),

        // A bucket: a bounded level that changes in proportion to the elapsed time, or a due time that each use postpones.
        BinaryExpressionSyntax { OperatorToken.Text: "+" or "-", Parent.Parent.Parent: InvocationExpressionSyntax bound } sum =>
            Mentions(bound.Expression, "Min", "Max", "Clamp") && sum.Right.DescendantNodesAndSelf().Any(part =>
                part.IsKind(SyntaxKind.MultiplyExpression) && Mentions(part, "GetElapsedTime", "ElapsedSince", "elapsed", "seconds")),
        AssignmentExpressionSyntax { Right: BinaryExpressionSyntax { OperatorToken.Text: "+", Left: InvocationExpressionSyntax later } } due =>
            Mentions(later, "Max") && Mentions(later, $"{due.Left}") && Mentions(later, "now", "Now"),

        // A window: a count that restarts after some time, or a queue of timestamps.
        IfStatementSyntax check => Mentions(check.Condition, "GetElapsedTime", "ElapsedSince") && Mentions(check.Statement, "GetTimestamp", "Timestamp")
            && check.Statement.DescendantTokens().Any(token => token.Text is "0" or "0L"),
        InvocationExpressionSyntax { ArgumentList.Arguments: [{ Expression: not TupleExpressionSyntax } queued] } call =>
            call.Expression is MemberAccessExpressionSyntax { Name.Identifier.Text: "Enqueue" } && Mentions(queued, "GetTimestamp", "Timestamp"),
        _ => false,
    };

    private static bool IsKeyedByAddress(SyntaxNode node, SourceFile file) =>
        node is GenericNameSyntax { Identifier.Text: "Dictionary" or "ConcurrentDictionary" or "HashSet" or "KeyedCounter" } table
        && $"{table.TypeArgumentList.Arguments[0]}".Contains("IPAddress", StringComparison.Ordinal);

    // A loop that assigns the cursor of a page. Under grains/, After also names the state after a change.
    private static bool IsPagingLoop(SyntaxNode node, SourceFile file) =>
        node is AssignmentExpressionSyntax assignment
        && assignment.Right.DescendantNodesAndSelf().Any(part => part is MemberAccessExpressionSyntax { Name.Identifier.Text: "After" }
            or MemberBindingExpressionSyntax { Name.Identifier.Text: "After" } && part.Parent is not InvocationExpressionSyntax)
        && (!file.Path.StartsWith("grains/", StringComparison.Ordinal) || Mentions(assignment.Right, "page", "ListAsync", "ReadPageAsync"))
        && IsInLoop(node);

    // A loop that catches a store's failure, and either counts attempts or pauses in the handler.
    private static bool RetriesStoreRequest(SyntaxNode node, SourceFile file) =>
        node is CatchClauseSyntax handler
        && HasText($"{handler.Declaration}{handler.Filter}", "RegionUnavailableException", "VaultUnavailableException", "IsTransient")
        && handler.Ancestors().FirstOrDefault(outer => outer is DoStatementSyntax or WhileStatementSyntax or ForStatementSyntax) is { } loop
        && (HasText($"{handler.Block}", "Delay(", "DelayAsync(")
            || HasText($"{(loop as ForStatementSyntax)?.Declaration}{handler.Filter}", "attempt", "failures", "tries", "retry"));

    private static bool HasText(string code, params string[] words) => words.Any(word => code.Contains(word, StringComparison.OrdinalIgnoreCase));

    // A periodic job that sends a report to a grain.
    private static bool IsReportingJob(SyntaxNode node, SourceFile file) =>
        node is MemberAccessExpressionSyntax { Name.Identifier.Text: "ReportAsync" or "ExchangeAsync" or "NoteAsync" }
        && node.FirstAncestorOrSelf<TypeDeclarationSyntax>() is { } type
        && $"{type.BaseList}".Contains("IPeriodicJob", StringComparison.Ordinal) && $"{type}".Contains("GetGrain<", StringComparison.Ordinal);

    // A wait with a timeout for a task that the same block ignores.
    private static bool AbandonsCall(SyntaxNode node, SourceFile file) =>
        node is InvocationExpressionSyntax
        {
            Expression: MemberAccessExpressionSyntax { Name.Identifier.Text: "WaitAsync" } wait, ArgumentList.Arguments.Count: > 1,
        }
        && $"{node.FirstAncestorOrSelf<BlockSyntax>()}".Contains($"{wait.Expression}.Ignore()", StringComparison.Ordinal);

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

    private static bool IsInLoop(SyntaxNode node) => node.Ancestors().Any(outer => outer is DoStatementSyntax or WhileStatementSyntax or ForStatementSyntax);

    private static bool Mentions(SyntaxNode? node, params string[] names) => node?.DescendantTokens().Any(token => names.Contains(token.Text)) == true;

    private sealed record Mechanism(Func<SyntaxNode, SourceFile, bool> IsBypassedBy, string Advice, string[] Exempt);
}
