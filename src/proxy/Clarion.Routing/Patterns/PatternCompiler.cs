namespace Clarion.Routing.Patterns;

/// <summary>Compiles a syntax tree to the instructions of a nondeterministic finite automaton (NFA).</summary>
internal sealed class PatternCompiler
{
    private readonly Instruction[] program;
    private int next;

    private PatternCompiler(int size) => program = new Instruction[size];

    /// <returns>The instructions. The last one is <see cref="Operation.Accept"/>.</returns>
    public static Instruction[] Compile(ParsedPattern pattern)
    {
        var compiler = new PatternCompiler(pattern.Size);
        compiler.Emit(pattern.Rest);
        compiler.Add(new Instruction(Operation.Accept));
        return compiler.program;
    }

    private void Add(Instruction instruction) => program[next++] = instruction;

    private void Emit(PatternNode node)
    {
        var end = next + (int)node.Size;
        switch (node)
        {
            case PatternNode.Literal { IgnoresCase: true } literal:
                Add(new Instruction(Operation.LiteralIgnoringCase, char.ToUpperInvariant(literal.Value)));
                break;
            case PatternNode.Literal literal:
                Add(new Instruction(Operation.Literal, literal.Value));
                break;
            case PatternNode.Class characterClass:
                Add(new Instruction(Operation.Class, Members: characterClass.Members));
                break;
            case PatternNode.Assertion assertion:
                Add(new Instruction(Operation.Assert, (int)assertion.Kind));
                break;
            case PatternNode.Sequence sequence:
                foreach (var item in sequence.Items)
                    Emit(item);
                break;
            case PatternNode.Alternation alternation:
                EmitAlternation(alternation.Choices, end);
                break;
            case PatternNode.Capture capture:
                Add(new Instruction(Operation.Save, 2 * (capture.Number - 1)));
                Emit(capture.Item);
                Add(new Instruction(Operation.Save, (2 * capture.Number) - 1));
                break;
            case PatternNode.Repetition repetition:
                EmitRepetition(repetition, end);
                break;
        }
    }

    private void EmitAlternation(IReadOnlyList<PatternNode> choices, int end)
    {
        foreach (var choice in choices.SkipLast(1))
        {
            Add(new Instruction(Operation.Split, next + (int)choice.Size + 2));
            Emit(choice);
            Add(new Instruction(Operation.Jump, end));
        }

        Emit(choices[^1]);
    }

    private void EmitRepetition(PatternNode.Repetition repetition, int end)
    {
        var skip = new Instruction(Operation.Split, end) { PrefersOperand = repetition.IsLazy };
        if (repetition.Max is { } max)
        {
            for (var count = 0; count < max; count++)
            {
                if (count >= repetition.Min)
                    Add(skip);
                Emit(repetition.Item);
            }

            return;
        }

        for (var count = 1; count < repetition.Min; count++)
            Emit(repetition.Item);

        // The last copy is the body of a loop, which can be skipped only if the minimum is 0.
        Add(repetition.Min == 0 ? skip : new Instruction(Operation.Jump, next + 1));
        var body = next;
        Emit(repetition.Item);
        Add(new Instruction(Operation.Split, body) { PrefersOperand = !repetition.IsLazy });
    }
}

/// <param name="Operand">A character, an <see cref="AssertionKind"/> or the index of another instruction.</param>
internal readonly record struct Instruction(Operation Operation, int Operand = 0, CharacterClass? Members = null)
{
    /// <summary>Whether a split gives the operand priority over the next instruction.</summary>
    public bool PrefersOperand { get; init; }
}

internal enum Operation : byte
{
    Literal,
    LiteralIgnoringCase,
    Class,
    Assert,

    /// <summary>Continues at the operand.</summary>
    Jump,

    /// <summary>Continues both at the next instruction and at the operand.</summary>
    Split,

    /// <summary>Stores the position in the capture slot that the operand selects.</summary>
    Save,
    Accept,
}
