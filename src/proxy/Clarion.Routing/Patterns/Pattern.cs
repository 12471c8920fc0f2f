using System.Buffers;

namespace Clarion.Routing.Patterns;

/// <summary>
/// A compiled regular expression that must match a whole value. Matching simulates the NFA (Thompson, 1968): it tracks
/// the set of instructions that the text so far can lead to, and executes each at most once for each character.
/// </summary>
/// <remarks>
/// Tenants choose the patterns and clients choose the values. Unlike the engines of .NET, this one has no backtracking
/// and no cache of DFA states, so its time and memory follow from the number of instructions, and it can stop at a
/// limit. An instance is immutable.
/// </remarks>
internal sealed class Pattern(ParsedPattern parsed)
{
    private readonly string prefix = parsed.Prefix;
    private readonly Instruction[] program = PatternCompiler.Compile(parsed);

    /// <param name="ignoresCase">Whether it is enough that the value matches in another case.</param>
    /// <returns>Whether the value matches. The result is false if the meter is exhausted.</returns>
    public bool Matches(ReadOnlySpan<char> value, MatchMeter? meter, bool ignoresCase = false)
    {
        if (meter?.TrySpend(Math.Min(prefix.Length, value.Length) / MatchMeter.CharactersPerStep) == false
            || !value.StartsWith(prefix, ignoresCase ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal))
            return false;
        var memory = ArrayPool<int>.Shared.Rent(3 * program.Length);
        try
        {
            return Run(value, meter, ignoresCase, memory);
        }
        finally
        {
            ArrayPool<int>.Shared.Return(memory);
        }
    }

    private bool Run(ReadOnlySpan<char> value, MatchMeter? meter, bool ignoresCase, Span<int> memory)
    {
        var current = new StateSet(memory[..program.Length], memory.Slice(2 * program.Length, program.Length));
        var spare = memory.Slice(program.Length, program.Length);
        current.Add(0);
        for (var position = prefix.Length; ; position++)
        {
            FollowEmptyTransitions(ref current, value, position);
            if (meter?.TrySpend(current.Count) == false || current.Count == 0)
                return false;
            if (position == value.Length)
                return current.Contains(program.Length - 1);

            var character = value[position];
            var alternative = ignoresCase ? SwapCase(character) : character;
            var previous = current.Members;
            spare = current.Restart(spare);
            foreach (var state in previous)
            {
                if (Consumes(program[state], character)
                    || (alternative != character && Consumes(program[state], alternative)))
                    current.Add(state + 1);
            }
        }
    }

    /// <summary>Adds the states that can be reached without consuming a character.</summary>
    private void FollowEmptyTransitions(ref StateSet states, ReadOnlySpan<char> value, int position)
    {
        for (var i = 0; i < states.Count; i++)
        {
            var state = states.Members[i];
            var (operation, operand, _) = program[state];
            if (operation is Operation.Jump or Operation.Split)
                states.Add(operand);
            if (operation == Operation.Split
                || (operation == Operation.Assert && Holds((AssertionKind)operand, value, position)))
                states.Add(state + 1);
        }
    }

    internal static bool Consumes(in Instruction instruction, char character) => instruction.Operation switch
    {
        Operation.Literal => character == instruction.Operand,
        Operation.LiteralIgnoringCase => char.ToUpperInvariant(character) == instruction.Operand,
        Operation.Class => instruction.Members!.Contains(character),
        _ => false,
    };

    internal static bool Holds(AssertionKind kind, ReadOnlySpan<char> value, int position) => kind switch
    {
        AssertionKind.TextStart => position == 0,
        AssertionKind.TextEnd => position == value.Length,
        AssertionKind.LineStart => position == 0 || value[position - 1] == '\n',
        AssertionKind.LineEnd => position == value.Length || value[position] == '\n',
        AssertionKind.WordBoundary => IsWordCharacter(value, position - 1) != IsWordCharacter(value, position),
        AssertionKind.NoWordBoundary => IsWordCharacter(value, position - 1) == IsWordCharacter(value, position),
        _ => true,
    };

    private static char SwapCase(char character) =>
        char.IsUpper(character) ? char.ToLowerInvariant(character) : char.ToUpperInvariant(character);

    private static bool IsWordCharacter(ReadOnlySpan<char> value, int index) =>
        index >= 0 && index < value.Length && (char.IsAsciiLetterOrDigit(value[index]) || value[index] == '_');

    /// <summary>
    /// A sparse set of instruction indexes (Briggs and Torczon, 1993), whose memory needs no initialization.
    /// </summary>
    private ref struct StateSet(Span<int> members, Span<int> indexByState)
    {
        private readonly Span<int> indexByState = indexByState;
        private Span<int> members = members;

        public int Count { get; private set; }

        public readonly Span<int> Members => members[..Count];

        public readonly bool Contains(int state) =>
            (uint)indexByState[state] < (uint)Count && members[indexByState[state]] == state;

        public void Add(int state)
        {
            if (Contains(state))
                return;
            indexByState[state] = Count;
            members[Count++] = state;
        }

        /// <summary>Empties the set and moves it to other memory. Returns the memory with the former members.</summary>
        public Span<int> Restart(Span<int> newMembers)
        {
            var former = members;
            members = newMembers;
            Count = 0;
            return former;
        }
    }
}
