namespace Clarion.Schemas.Cel;

/// <summary>
/// Reads an expression. What is not understood is a bug of ours, since definitions are built in: it is thrown at the
/// first use, which a test makes.
/// </summary>
internal sealed class CelParser(string text)
{
    /// <summary>Operators from the loosest to the tightest.</summary>
    private static readonly string[][] Levels =
        [["||"], ["&&"], ["==", "!=", "<", "<=", ">", ">=", "in"], ["+", "-"], ["*", "/", "%"]];

    /// <summary>Words of CEL, which a field of that name has underscores around: <c>self.__namespace__</c>.</summary>
    private static readonly HashSet<string> Keywords = new(StringComparer.Ordinal)
    {
        "true", "false", "null", "in", "as", "break", "const", "continue", "else", "for", "function", "if", "import",
        "let", "loop", "package", "namespace", "return", "var", "void", "while",
    };

    private readonly CelLexer lexer = new(text);
    private readonly Stack<string> names = new(["self", "oldSelf"]);

    public CelExpression Read()
    {
        var expression = Conditional();
        return lexer.IsAtEnd ? expression : throw lexer.Wrong();
    }

    private CelExpression Conditional()
    {
        var condition = Binary(0);
        if (!lexer.Take("?"))
            return condition;
        var whenTrue = Conditional();
        lexer.Expect(":");
        return new CelConditional(condition, whenTrue, Conditional());
    }

    private CelExpression Binary(int level)
    {
        if (level == Levels.Length)
            return Unary();
        var left = Binary(level + 1);
        while (lexer.Symbol is { } symbol && Levels[level].Contains(symbol))
        {
            lexer.Take(symbol);
            left = new CelBinary(symbol, left, Binary(level + 1));
        }

        return left;
    }

    private CelExpression Unary()
    {
        var symbol = lexer.Symbol;
        if (symbol is not ("!" or "-"))
            return Member();
        lexer.Take(symbol);
        return new CelUnary(symbol, Unary());
    }

    private CelExpression Member()
    {
        var target = Primary();
        while (true)
        {
            if (lexer.Take("."))
            {
                var name = lexer.Name();
                target = lexer.Take("(") ? Method(target, name) : new CelField(target, Unescaped(name));
            }
            else if (lexer.Take("["))
            {
                target = new CelIndex(target, Conditional());
                lexer.Expect("]");
            }
            else
            {
                return target;
            }
        }
    }

    private CelExpression Method(CelExpression target, string name)
    {
        if (CelMacro.Names.Contains(name))
            return Macro(target, name);
        var arguments = Arguments(")");
        if (name != "matches")
            return Call(name, [target, .. arguments]);
        return arguments is [CelLiteral { Value: string pattern }]
            ? new CelMatches(target, Re2.Compile(pattern))
            : throw lexer.Wrong();
    }

    private CelMacro Macro(CelExpression target, string name)
    {
        var variable = lexer.Name();
        lexer.Expect(",");
        names.Push(variable);
        var body = Conditional();
        names.Pop();
        lexer.Expect(")");
        return new(name, target, variable, body);
    }

    private CelExpression Primary()
    {
        if (lexer.Take("("))
        {
            var inner = Conditional();
            lexer.Expect(")");
            return inner;
        }

        if (lexer.Take("["))
            return new CelList(Arguments("]"));
        if (lexer.Literal() is { } literal)
            return literal;
        var name = lexer.Name();
        if (lexer.Take("("))
            return Function(name);
        return name switch
        {
            "true" or "false" => new CelLiteral(name == "true"),
            "null" => new CelLiteral(null),
            "format" => Format(),
            _ => names.Contains(name) ? new CelName(name) : throw lexer.Wrong(),
        };
    }

    private CelExpression Function(string name)
    {
        var arguments = Arguments(")");
        if (name != "has")
            return Call(name, arguments);
        return arguments is [CelField field] ? new CelHas(field) : throw lexer.Wrong();
    }

    // Kubernetes' library of formats: format.dns1123Label().
    private CelLiteral Format()
    {
        lexer.Expect(".");
        var name = lexer.Name();
        lexer.Expect("(");
        lexer.Expect(")");
        return TextFormats.Names.Contains(name) ? new(new CelFormat(name)) : throw lexer.Wrong();
    }

    private CelCall Call(string name, IReadOnlyList<CelExpression> arguments) =>
        CelValues.Functions.Contains(name) ? new(name, arguments) : throw lexer.Wrong();

    private List<CelExpression> Arguments(string end)
    {
        List<CelExpression> arguments = [];
        while (!lexer.Take(end))
        {
            if (arguments.Count > 0)
                lexer.Expect(",");
            arguments.Add(Conditional());
        }

        return arguments;
    }

    private static string Unescaped(string name) =>
        name.StartsWith("__", StringComparison.Ordinal) && name.EndsWith("__", StringComparison.Ordinal)
            && name.Length > 4 && Keywords.Contains(name[2..^2])
            ? name[2..^2]
            : name.Replace("__dash__", "-", StringComparison.Ordinal).Replace("__dot__", ".", StringComparison.Ordinal)
                .Replace("__slash__", "/", StringComparison.Ordinal)
                .Replace("__underscores__", "__", StringComparison.Ordinal);
}
