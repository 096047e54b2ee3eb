using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>Only <c>Adviser</c> creates health findings, and the code that prints health compares none of the facts behind them.</summary>
/// <remarks>Only tests set <c>StatusReader.Injection</c>.</remarks>
internal sealed class HealthIsJudgedOnce : ISourceRule
{
    private const string Page = "silo/OrleansPim.Silo/StatusPage/One.cs";
    private const string Command = "client/OrleansPim.Cli/Commands/StatusCommand.cs";

    private static readonly string[] Judges = ["Adviser", "FindingKind"];

    private static readonly string[] Printers =
        ["StatusCommand", "StatusTable", "CheckCommand", "VaultCommands", "VaultText", "FindingText", "VaultContact", "VaultReporter", "VaultGauges"];

    private static readonly HashSet<string> Verdicts = ["Healthy", "IsWell", "HasQuorum", "CommitsNothing", "HasFailedCheck", "HasPruningFailedCheck"];

    private static readonly HashSet<string> Facts =
    [
        "Behind", "SecondsBehind", "Damaged", "Unsealed", "Forked", "Differing", "OverdueErasures", "SincePruning", "SinceRehearsal", "SecondsSinceRehearsal",
        "RehearsedWithin", "SecondsOfRound", "SinceVerification", "SecondsSinceVerification", "RestoreObjective", "SecondsOfRestoreObjective", "Held",
        "Incomplete", "MassDeletions", "BelowQuorum", "OrdersUnapproved",
    ];

    // pim vault run reports the result of its run, and the gauge exports a fact.
    private static readonly (string File, string Name)[] Exempt = [("VaultCommands", "JudgeRun"), ("VaultGauges", "VaultGauges")];

    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Page, """class One { object Go() => new HealthFinding("a", "now", "", "", null, ""); }"""),
        new("silo/OrleansPim.Silo/Vault/One.cs", """class One { object Go() => FindingKind.VaultGone.Report(""); }"""),
        new(Page, "using static OrleansPim.Silo.StatusPage.FindingKind; class One;"),
        new("silo/OrleansPim.Silo/Faults/One.cs", "class One { void Go() => status.Injection = view => view; }"),
        new(Page, "class One { bool Go() => vault.Damaged == 0; }"),
        new(Command, "class One { bool Go() => report.Damaged.Count + report.Unsealed.Count > 0; }"),
        new(Command, "class One { bool Go() => report is { Vault.Healthy: true }; }"),
        new(Command, "class One { bool Go() => report is { MassDeletions: 0 }; }"),
        new("silo/OrleansPim.Silo/AdminApi/Checks/One.cs", "class One { bool Go() => Vault.SecondsBehind > 3 * interval; }"),
    ];

    public bool Covers(SourceFile file) => file.Path.Split('/')[0] is "silo" or "client" && !Judges.Contains(file.BaseName);

    public IEnumerable<Finding> Check(SourceFile file)
    {
        var prints = Printers.Contains(file.BaseName) || file.Path.Split('/') is ["silo", _, "StatusPage", ..] or ["silo", _, "AdminApi", "Checks", ..];
        return file.Nodes<SyntaxNode>().Where(node => CreatesFinding(node) || (prints && IsVerdict(node) && !IsExempt(node, file)))
            .Select(node => file.At(node, "Judge health in Adviser, and print its findings here."));
    }

    private static bool CreatesFinding(SyntaxNode node) => node switch
    {
        ObjectCreationExpressionSyntax creation => $"{creation.Type}" == "HealthFinding",
        MemberAccessExpressionSyntax { Name.Identifier.Text: "Report" } access => $"{access.Expression}".StartsWith("FindingKind.", StringComparison.Ordinal),
        AssignmentExpressionSyntax { Left: MemberAccessExpressionSyntax { Name.Identifier.Text: "Injection" } } => true,
        UsingDirectiveSyntax directive => $"{directive.Name}".EndsWith(".FindingKind", StringComparison.Ordinal),
        _ => false,
    };

    private static bool IsVerdict(SyntaxNode node) => node is IdentifierNameSyntax { Identifier.Text: var name }
        && !$"{node.Parent}".StartsWith("DiagnosisKind.", StringComparison.Ordinal)
        && (Verdicts.Contains(name) || (Facts.Contains(name) && node.Ancestors().Any(outer => IsComparison(outer, node))));

    private static bool IsComparison(SyntaxNode outer, SyntaxNode fact) => outer switch
    {
        BinaryExpressionSyntax => outer.Kind() is SyntaxKind.EqualsExpression or SyntaxKind.NotEqualsExpression or SyntaxKind.GreaterThanExpression
            or SyntaxKind.GreaterThanOrEqualExpression or SyntaxKind.LessThanExpression or SyntaxKind.LessThanOrEqualExpression,
        SubpatternSyntax { Pattern: ConstantPatternSyntax or RelationalPatternSyntax or UnaryPatternSyntax } pattern => !pattern.Pattern.Contains(fact),
        _ => false,
    };

    private static bool IsExempt(SyntaxNode node, SourceFile file) => node.Ancestors().Any(outer =>
        (outer is MethodDeclarationSyntax method && Exempt.Contains((file.BaseName, method.Identifier.Text)))
        || (outer is ConstructorDeclarationSyntax constructor && Exempt.Contains((file.BaseName, constructor.Identifier.Text))));
}
