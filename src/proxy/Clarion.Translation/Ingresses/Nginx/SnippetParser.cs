using System.Text;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>A top-level statement of a snippet.</summary>
/// <param name="Text">The statement as it was written.</param>
/// <param name="Words">The name and the arguments. Empty for a block and for text that cannot be parsed.</param>
/// <param name="Block">The words before the braces of a block and the text between them, or null.</param>
internal sealed record SnippetDirective(string Text, string[] Words, (string[] Header, string Body)? Block = null)
{
    /// <summary>The line of the snippet on which the statement starts, counted from 1.</summary>
    public int Line { get; init; }
}

/// <summary>Splits a snippet into directives by nginx's rules for quotes, escapes and comments.</summary>
internal sealed class SnippetParser
{
    /// <summary>The limit on the words and punctuation marks that are parsed in one snippet.</summary>
    public const int MaxTokens = 1_024;

    private readonly string text;
    private int position;
    private int tokenCount;

    private SnippetParser(string text)
    {
        this.text = text.TrimEnd();
        position = this.text.Length - this.text.AsSpan().TrimStart().Length;
    }

    /// <returns>The directives. After a syntax error, the last one contains all remaining text.</returns>
    public static List<SnippetDirective> Parse(string text)
    {
        var parser = new SnippetParser(text);
        var directives = new List<SnippetDirective>();
        var line = 1;
        var start = 0;
        while (parser.MoveToToken())
        {
            line += text.AsSpan(start..parser.position).Count('\n');
            start = parser.position;
            if (parser.ReadDirective() is not { } directive)
                return [.. directives, new SnippetDirective(parser.text[start..], []) { Line = line }];
            directives.Add(directive with { Line = line });
        }

        return directives;
    }

    /// <summary>Returns the directives of a block, with their lines in the whole snippet.</summary>
    public static List<SnippetDirective> ParseBlock(SnippetDirective block)
    {
        var body = block.Block!.Value.Body;
        var offset = block.Line - 1 + block.Text.Count('\n') - body.Count('\n');
        return Parse(body).ConvertAll(directive => directive with { Line = directive.Line + offset });
    }

    private static bool IsSpace(char character) => character is ' ' or '\t' or '\r' or '\n';

    private static bool EndsWord(char character) => IsSpace(character) || character is ';' or '{';

    /// <summary>Skips white space and comments. Returns false at the end of the text.</summary>
    private bool MoveToToken()
    {
        var isComment = false;
        for (; position < text.Length; position++)
        {
            var character = text[position];
            isComment = character == '#' || (isComment && character != '\n');
            if (!isComment && !IsSpace(character))
                return true;
        }

        return false;
    }

    /// <returns>The directive, or null after a syntax error.</returns>
    private SnippetDirective? ReadDirective()
    {
        var start = position;
        var bodyStart = 0;
        var words = new List<string>();
        var depth = 0;
        while (MoveToToken() && ++tokenCount <= MaxTokens)
        {
            if (text[position] is not (';' or '{' or '}'))
            {
                if (ReadWord() is not { } word)
                    return null;
                if (depth == 0)
                    words.Add(word);
                continue;
            }

            switch (text[position++])
            {
                case ';' when depth == 0:
                    return new SnippetDirective(text[start..position], [.. words]);
                case '{' when depth == 0:
                    bodyStart = position;
                    depth++;
                    break;
                case '{':
                    depth++;
                    break;
                case '}' when depth == 0:
                    return null;
                case '}' when depth == 1:
                    var body = text[bodyStart..(position - 1)];
                    return new SnippetDirective(text[start..position], [], ([.. words], body));
                case '}':
                    depth--;
                    break;
            }
        }

        return null;
    }

    /// <returns>The word without its quotes and escapes, or null if it has no proper end.</returns>
    private string? ReadWord()
    {
        char? quote = text[position] is '"' or '\'' ? text[position++] : null;
        var word = new StringBuilder();
        var followsDollar = false;
        while (position < text.Length)
        {
            var character = text[position];
            var opensVariable = followsDollar && character == '{';
            if (quote is null && EndsWord(character) && !opensVariable)
                return word.ToString();
            if (++position == text.Length)
                return null;
            if (character == quote)
                return EndsWord(text[position]) || text[position] == ')' ? word.ToString() : null;
            followsDollar = character == '$' || opensVariable;
            if (character == '\\')
                AppendEscape(word, text[position++]);
            else
                word.Append(character);
        }

        return null;
    }

    private static void AppendEscape(StringBuilder word, char character)
    {
        if (character is not ('"' or '\'' or '\\' or 't' or 'r' or 'n'))
            word.Append('\\');
        word.Append(character switch
        {
            't' => '\t',
            'r' => '\r',
            'n' => '\n',
            _ => character,
        });
    }
}
