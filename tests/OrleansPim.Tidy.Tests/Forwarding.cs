using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy;

/// <summary>Recognizes a class that forwards calls, such as a grain or a typed client. Such a class is a list, which a split would not simplify.</summary>
internal static class Forwarding
{
    /// <summary>Counts the lines that the size limits ignore: the forwarding methods and their comments, if two thirds of all methods forward.</summary>
    public static int CountLines(TypeDeclarationSyntax type)
    {
        var methods = type.Members.OfType<MethodDeclarationSyntax>().ToList();
        var forwarding = methods.FindAll(Forwards);
        return 3 * forwarding.Count >= 2 * methods.Count ? forwarding.Sum(method => method.ToFullString().AsSpan().Count('\n')) : 0;
    }

    // The whole body is one call that receives every parameter. It is no chain of operations, and contains no statement, switch or query.
    private static bool Forwards(MethodDeclarationSyntax method) =>
        method.Modifiers.Any(SyntaxKind.PublicKeyword) && !method.Modifiers.Any(SyntaxKind.StaticKeyword)
        && method is { ExpressionBody.Expression: InvocationExpressionSyntax call, ParameterList.Parameters: [_, ..] parameters }
        && !call.Expression.DescendantNodes().Any(node => node is InvocationExpressionSyntax { ArgumentList.Arguments.Count: > 0 })
        && !call.DescendantNodes().Any(node => node is StatementSyntax or SwitchExpressionSyntax or QueryExpressionSyntax)
        && parameters.All(parameter => call.ArgumentList.DescendantTokens().Any(token => token.Text == parameter.Identifier.Text));
}
