using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>Only <c>UnknownKey</c> decides what a key that a process lacks means, and only it advises on one, so that every message names the id.</summary>
internal sealed class UnknownKeysHaveOneClassifier : ISourceRule
{
    private const string Classifier = "UnknownKey";
    private const string Replication = "grains/OrleansPim.Replication/";

    // These keep the ring, and choose the key that seals or that a command may activate.
    private static readonly string[] ReadRing = [Classifier, "KeyRing", "KeyRingChanges", "DataKeys", "ProcessKeys", "RotationCheck"];

    // These detect the key, and pass it on to the classifier or leave the blob alone.
    private static readonly string[] Detect =
    [
        "RecordSeals", "RegisterRecordCodec", "ReplicaReader", "MarkerReader", "WitnessReader", "WitnessRecord", "StoreRenewal", "StraySearch", "RegisterUnion",
        "LaggardSearch", "RegionClaim",
    ];

    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new($"{Replication}One.cs", "class One { bool IsOld() => ring.HasUsed(key); }"),
        new($"{Replication}One.cs", "class One { bool IsDown() => damage == RecordDamage.UnknownKey; }"),
        new("silo/OrleansPim.Silo/One.cs", "class One { object Go() => UnknownKeyKind.Earlier; }"),
        new($"{Replication}One.cs", """class One { string Go() => "Set Pim:Replication:LostRecordKeys."; }"""),
        new($"{Replication}One.cs", """class One { string Go() => $"Restore {key} as record.key."; }"""),
    ];

    public bool Covers(SourceFile file) => !file.Path.StartsWith("tests/", StringComparison.Ordinal) && file.BaseName != Classifier;

    public IEnumerable<Finding> Check(SourceFile file) =>
        from node in file.Nodes<SyntaxNode>()
        where Classifies(node, file) || (file.Path.StartsWith(Replication, StringComparison.Ordinal) && Advises(node))
        select file.At(node, "Use UnknownKey.Classify, and the texts of its result.");

    private static bool Classifies(SyntaxNode node, SourceFile file) => node switch
    {
        IdentifierNameSyntax { Identifier.Text: "HasUsed" } => !ReadRing.Contains(file.BaseName),
        IdentifierNameSyntax { Identifier.Text: "UnknownKeyKind" } => true,
        MemberAccessExpressionSyntax { Name.Identifier.Text: Classifier } access =>
            $"{access.Expression}" is "SealFinding" or "RecordDamage" or "WitnessState" && !Detect.Contains(file.BaseName),
        _ => false,
    };

    private static bool Advises(SyntaxNode node) => (node is InterpolatedStringTextSyntax || node.IsKind(SyntaxKind.StringLiteralExpression))
        && Array.Exists(["LostRecordKeys", "record.key"], word => $"{node}".Contains(word, StringComparison.Ordinal));
}
