using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>A register that is created for a head is only read, or handed on. New heads go through <c>HeadRegister</c>, which ends terms (rule T3).</summary>
internal sealed class HeadsHaveOneWriter : ISourceRule
{
    private const string Path = "grains/OrleansPim.Vault/Restoring/One.cs";

    private static readonly HashSet<string> Writes = ["WriteAsync", "WriteAboveAsync", "TrySeedAsync", "AcquireAfterLossAsync", "OverwriteWithEmptyAsync"];

    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Path, "class One { void Go() { var register = settings.NewRegister(keys.Head); register.WriteAsync(payload, id, stop); } }"),
        new(Path, "class One { void Go() { var again = new QuorumRegister(new LedgerKeys(id).Head, regions); again.AcquireAfterLossAsync(stop); } }"),
        new(Path, "class One { void Go() { var register = settings.NewRestingRegister(keys.Head); var write = new UncertainWrite(register, ids); } }"),
        new(Path, "class One { void Go() { var register = settings.NewRegister(keys.Head); var update = new RegisterUpdate(register, ids, loop); } }"),
        new(Path, "class One { object Go() => BlobFrame.Write(BlobKind.Head, record); }"),
    ];

    public bool Covers(SourceFile file) => file.IsProduct && file.BaseName is not ("HeadRegister" or "LedgerHead");

    public IEnumerable<Finding> Check(SourceFile file)
    {
        var registers = file.Nodes<VariableDeclaratorSyntax>().Where(IsRegisterOfHead).Select(variable => variable.Identifier.Text).ToHashSet();
        var calls = file.Nodes<MemberAccessExpressionSyntax>()
            .Where(access => Writes.Contains(access.Name.Identifier.Text) && registers.Contains($"{access.Expression}"));
        var wrappers = file.Nodes<ObjectCreationExpressionSyntax>()
            .Where(creation => $"{creation.Type}" is "UncertainWrite" or "RegisterUpdate" && registers.Contains($"{creation.ArgumentList?.Arguments[0]}"));
        var payloads = file.Nodes<InvocationExpressionSyntax>().Where(call => $"{call}".StartsWith("BlobFrame.Write(BlobKind.Head", StringComparison.Ordinal));
        return calls.Concat<ExpressionSyntax>(wrappers).Concat(payloads).Select(node => file.At(node, "Write heads through HeadRegister."));
    }

    private static bool IsRegisterOfHead(VariableDeclaratorSyntax variable) =>
        $"{variable.Initializer?.Value}".Split('(', 2) is [var maker, var arguments]
        && maker.EndsWith("Register", StringComparison.Ordinal) && !maker.EndsWith("HeadRegister", StringComparison.Ordinal)
        && arguments.Contains(".Head", StringComparison.Ordinal);
}
