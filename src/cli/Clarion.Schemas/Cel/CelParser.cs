namespace Clarion.Schemas.Cel;

/// <summary>
/// A recursive descent parser for the subset of CEL that the built-in CRDs use. Because the CRDs are built in,
/// unsupported syntax is a bug in Clarion. The parser throws an exception in that case, so that the tests detect the
/// bug.
/// </summary>
internal sealed class CelParser(string text)
{
    /// <summary>The binary operators, from the lowest precedence to the highest.</summary>
    private static readonly string[][] PrecedenceLevels =
        [["||"], ["&&"], ["==", "!=", "<", "<=", ">", ">=", "in"], ["+", "-"], ["*", "/", "%"]];

    /// <summary>
    /// CEL's reserved words. A field with such a name is escaped with double underscores, as in
    /// <c>self.__namespace__</c>.
    /// </summary>
    private static readonly HashSet<string> Keywords = new(StringComparer.Ordinal)
    {
        "true", "false", "null", "in", "as", "break", "const", "continue", "else", "for", "function", "if", "import",
        "let", "loop", "package", "namespace", "return", "var", "void", "while",
    };

    private readonly CelLexer lexer = new(text);
    private readonly Stack<string> variablesInScope = new(["self", "oldSelf"]);

    public CelExpression Parse()
    {
        var expression = ParseConditional();
        return lexer.IsAtEnd ? expression : throw lexer.CreateSyntaxError();
    }

    private CelExpression ParseConditional()
    {
        var condition = ParseBinary(0);
        if (!lexer.TryConsume("?"))
            return condition;
        var whenTrue = ParseConditional();
        lexer.Expect(":");
        return new CelConditional(condition, whenTrue, ParseConditional());
    }

    private CelExpression ParseBinary(int level)
    {
        if (level == PrecedenceLevels.Length)
            return ParseUnary();
        var left = ParseBinary(level + 1);
        while (lexer.NextSymbol is { } symbol && PrecedenceLevels[level].Contains(symbol))
        {
            lexer.TryConsume(symbol);
            left = new CelBinary(symbol, left, ParseBinary(level + 1));
        }

        return left;
    }

    private CelExpression ParseUnary()
    {
        var symbol = lexer.NextSymbol;
        if (symbol is not ("!" or "-"))
            return ParseMember();
        lexer.TryConsume(symbol);
        return new CelUnary(symbol, ParseUnary());
    }

    private CelExpression ParseMember()
    {
        var target = ParsePrimary();
        while (true)
        {
            if (lexer.TryConsume("."))
            {
                var name = lexer.ReadIdentifier();
                target = lexer.TryConsume("(")
                    ? ParseMethodCall(target, name)
                    : new CelField(target, UnescapeFieldName(name));
            }
            else if (lexer.TryConsume("["))
            {
                target = new CelIndex(target, ParseConditional());
                lexer.Expect("]");
            }
            else
            {
                return target;
            }
        }
    }

    private CelExpression ParseMethodCall(CelExpression target, string name)
    {
        if (CelMacro.Names.Contains(name))
            return ParseMacro(target, name);
        var arguments = ParseArguments(")");
        if (name != "matches")
            return CreateCall(name, [target, .. arguments]);
        return arguments is [CelLiteral { Value: string pattern }]
            ? new CelMatches(target, Re2.Compile(pattern))
            : throw lexer.CreateSyntaxError();
    }

    private CelMacro ParseMacro(CelExpression target, string name)
    {
        var variable = lexer.ReadIdentifier();
        lexer.Expect(",");
        variablesInScope.Push(variable);
        var body = ParseConditional();
        variablesInScope.Pop();
        lexer.Expect(")");
        return new CelMacro(name, target, variable, body);
    }

    private CelExpression ParsePrimary()
    {
        if (lexer.TryConsume("("))
        {
            var inner = ParseConditional();
            lexer.Expect(")");
            return inner;
        }

        if (lexer.TryConsume("["))
            return new CelList(ParseArguments("]"));
        if (lexer.ReadLiteral() is { } literal)
            return literal;
        var name = lexer.ReadIdentifier();
        if (lexer.TryConsume("("))
            return ParseFunctionCall(name);
        return name switch
        {
            "true" or "false" => new CelLiteral(name == "true"),
            "null" => new CelLiteral(null),
            "format" => ParseFormat(),
            _ => variablesInScope.Contains(name) ? new CelVariable(name) : throw lexer.CreateSyntaxError(),
        };
    }

    private CelExpression ParseFunctionCall(string name)
    {
        var arguments = ParseArguments(")");
        if (name != "has")
            return CreateCall(name, arguments);
        return arguments is [CelField field] ? new CelHas(field) : throw lexer.CreateSyntaxError();
    }

    // Parses a named format from the Kubernetes CEL format library, such as format.dns1123Label().
    private CelLiteral ParseFormat()
    {
        lexer.Expect(".");
        var name = lexer.ReadIdentifier();
        lexer.Expect("(");
        lexer.Expect(")");
        return StringFormats.Names.Contains(name)
            ? new CelLiteral(new CelFormat(name))
            : throw lexer.CreateSyntaxError();
    }

    private CelCall CreateCall(string name, IReadOnlyList<CelExpression> arguments) =>
        CelValues.Functions.Contains(name) ? new CelCall(name, arguments) : throw lexer.CreateSyntaxError();

    private List<CelExpression> ParseArguments(string closingSymbol)
    {
        List<CelExpression> arguments = [];
        while (!lexer.TryConsume(closingSymbol))
        {
            if (arguments.Count > 0)
                lexer.Expect(",");
            arguments.Add(ParseConditional());
        }

        return arguments;
    }

    private static string UnescapeFieldName(string name)
    {
        var isEscapedKeyword = name.StartsWith("__", StringComparison.Ordinal)
            && name.EndsWith("__", StringComparison.Ordinal)
            && name.Length > 4
            && Keywords.Contains(name[2..^2]);
        if (isEscapedKeyword)
            return name[2..^2];
        return name
            .Replace("__dash__", "-", StringComparison.Ordinal)
            .Replace("__dot__", ".", StringComparison.Ordinal)
            .Replace("__slash__", "/", StringComparison.Ordinal)
            .Replace("__underscores__", "__", StringComparison.Ordinal);
    }
}
