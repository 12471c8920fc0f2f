using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Clarion.Tests.Architecture.Sources;

/// <summary>
/// Forbids decisions that depend on the wording of a message. A reworded message would silently change the behavior,
/// and user input inside a message could match by accident.
/// </summary>
/// <remarks>The rule recognizes prose by the name of the member or variable that holds it.</remarks>
internal static class MessageTextRule
{
    private static readonly string[] ProseSuffixes = ["Message", "Detail", "Fix", "Remedy", "Sentence"];

    private static readonly string[] StringSearches =
        ["Contains", "StartsWith", "EndsWith", "IndexOf", "LastIndexOf", "Split", "Replace"];

    private static readonly string[] RegexSearches = ["IsMatch", "Match", "Matches"];

    /// <summary>Returns <c>Type.Member</c> and the line number for each place that searches prose.</summary>
    public static IEnumerable<(string Member, int Line)> FindSearches(string source) =>
        from node in CSharpSyntaxTree.ParseText(source).GetRoot().DescendantNodes()
        where IsSearch(node)
        select (GetMemberName(node), node.GetLocation().GetLineSpan().StartLinePosition.Line + 1);

    private static bool IsSearch(SyntaxNode node) => node switch
    {
        MemberAccessExpressionSyntax access when StringSearches.Contains(access.Name.Identifier.Text) =>
            IsProse(access.Expression),
        MemberBindingExpressionSyntax binding when StringSearches.Contains(binding.Name.Identifier.Text) =>
            IsProse(GetReceiver(binding)),
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax method } call
            when RegexSearches.Contains(method.Name.Identifier.Text) =>
            call.ArgumentList.Arguments.Any(argument => IsProse(argument.Expression)),
        BinaryExpressionSyntax { OperatorToken.Text: "==" or "!=" } comparison =>
            IsProse(comparison.Left) && IsText(comparison.Right),
        IsPatternExpressionSyntax test =>
            IsProse(test.Expression) && test.Pattern.DescendantNodes().OfType<ExpressionSyntax>().Any(IsText),
        _ => false,
    };

    private static ExpressionSyntax GetReceiver(MemberBindingExpressionSyntax binding) =>
        binding.Ancestors().OfType<ConditionalAccessExpressionSyntax>()
            .First(access => access.WhenNotNull.Span.Contains(binding.Span)).Expression;

    private static bool IsText(ExpressionSyntax expression) =>
        expression is InterpolatedStringExpressionSyntax or LiteralExpressionSyntax { Token.Value: string and not "" };

    private static bool IsProse(ExpressionSyntax expression) => expression switch
    {
        IdentifierNameSyntax { Identifier.Text: var name } => ProseSuffixes.Any(suffix =>
            name.EndsWith(suffix, StringComparison.Ordinal) || name.Equals(suffix, StringComparison.OrdinalIgnoreCase)),
        MemberAccessExpressionSyntax access => IsProse(access.Name),
        MemberBindingExpressionSyntax binding => IsProse(binding.Name),
        PostfixUnaryExpressionSyntax nullForgiving => IsProse(nullForgiving.Operand),
        ParenthesizedExpressionSyntax parenthesized => IsProse(parenthesized.Expression),
        BinaryExpressionSyntax { OperatorToken.Text: "??" } fallback => IsProse(fallback.Left),
        _ => false,
    };

    private static string GetMemberName(SyntaxNode node)
    {
        var type = node.FirstAncestorOrSelf<BaseTypeDeclarationSyntax>()?.Identifier.Text;
        var member = node.FirstAncestorOrSelf<MemberDeclarationSyntax>() switch
        {
            MethodDeclarationSyntax method => method.Identifier.Text,
            PropertyDeclarationSyntax property => property.Identifier.Text,
            _ => "",
        };
        return $"{type}.{member}";
    }
}
