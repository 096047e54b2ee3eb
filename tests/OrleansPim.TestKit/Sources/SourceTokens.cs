using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace OrleansPim.TestKit.Sources;

/// <summary>Reads C# as a sequence of tokens, without white space and comments. A string is one token, even if it is interpolated.</summary>
internal static class SourceTokens
{
    /// <summary>Returns the text of each token. The source may be any fragment of a file.</summary>
    public static string[] Read(string source) => [.. Lex(source).Select(token => token.Text)];

    /// <summary>Returns each place where a source has the given tokens in a row.</summary>
    public static List<TextSpan> Find(string source, string[] wanted)
    {
        var tokens = Lex(source);
        var texts = Array.ConvertAll(tokens, token => token.Text);
        var places = new List<TextSpan>();
        for (var first = 0; first + wanted.Length <= tokens.Length; first++)
        {
            if (texts.AsSpan(first).StartsWith(wanted))
                places.Add(TextSpan.FromBounds(tokens[first].SpanStart, tokens[first + wanted.Length - 1].Span.End));
        }

        return places;
    }

    /// <summary>Returns the declarations of all methods, local functions, constructors and properties with a name.</summary>
    public static List<TextSpan> FindMethods(string source, string name) =>
        [.. SyntaxFactory.ParseCompilationUnit(source).DescendantNodes().Where(node => NameOf(node) == name).Select(node => node.Span)];

    /// <summary>Returns the same program with other white space and other comments: each token has a line of its own, which ends in two comments.</summary>
    public static string Reformat(string source)
    {
        var parts = SyntaxFactory.ParseCompilationUnit(source)
            .DescendantNodesAndTokens(node => node is not InterpolatedStringExpressionSyntax)
            .Where(part => part.IsToken || part.IsKind(SyntaxKind.InterpolatedStringExpression));
        return string.Concat(parts.Select(part => $"\t{part} /* return; */ // if (\n"));
    }

    private static SyntaxToken[] Lex(string source) => [.. SyntaxFactory.ParseTokens(source).Where(token => !token.IsKind(SyntaxKind.EndOfFileToken))];

    private static string? NameOf(SyntaxNode node) => node switch
    {
        MethodDeclarationSyntax method => method.Identifier.Text,
        LocalFunctionStatementSyntax function => function.Identifier.Text,
        ConstructorDeclarationSyntax constructor => constructor.Identifier.Text,
        PropertyDeclarationSyntax property => property.Identifier.Text,
        _ => null,
    };
}
