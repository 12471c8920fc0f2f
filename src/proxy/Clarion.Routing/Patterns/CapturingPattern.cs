using System.Buffers;

namespace Clarion.Routing.Patterns;

/// <summary>
/// A compiled regular expression that searches a value and reports its capture groups. It is a Pike VM
/// (https://swtch.com/~rsc/regexp/regexp2.html): the threads of the NFA are ordered by priority, so the result is the
/// leftmost match that a backtracking engine would find first.
/// </summary>
/// <remarks>
/// Like <see cref="Pattern"/>, it executes each instruction at most once for each character. It is a separate class, so
/// that route matching does not pay for priorities and captures. An instance is immutable.
/// </remarks>
internal sealed class CapturingPattern(PatternNode root, int captureCount)
{
    /// <summary>The <see cref="MatchMeter"/> steps for one instruction, which can copy the capture slots.</summary>
    public const int StepsPerInstruction = 2;

    private readonly Instruction[] program = PatternCompiler.Compile(new ParsedPattern("", root));

    private readonly bool isAnchored =
        root is PatternNode.Sequence { Items: [PatternNode.Assertion { Kind: AssertionKind.TextStart }, ..] };

    public int InstructionCount => program.Length;

    /// <summary>The number of capture slots: a start and an end for each group.</summary>
    public int SlotCount { get; } = 2 * captureCount;

    /// <param name="captures">
    /// Receives <see cref="SlotCount"/> positions. Both positions of a group that did not participate are -1.
    /// </param>
    /// <returns>Whether any part of the value matches. The result is false if the meter is exhausted.</returns>
    public bool TryFind(ReadOnlySpan<char> value, MatchMeter meter, Span<int> captures)
    {
        var listLength = program.Length * (SlotCount + 1);
        var memory = ArrayPool<int>.Shared.Rent((2 * listLength) + Closure.GetLength(program.Length, SlotCount));
        try
        {
            var closure = new Closure(program, value, SlotCount, memory.AsSpan(2 * listLength));
            var current = new ThreadList(memory.AsSpan(0, listLength), SlotCount);
            var next = new ThreadList(memory.AsSpan(listLength, listLength), SlotCount);
            var isMatch = false;
            for (var position = 0; position <= value.Length; position++)
            {
                // A match that starts here has a lower priority than every match that started earlier.
                if (!isMatch && (position == 0 || !isAnchored))
                    closure.AddThreads(ref current, 0, position, []);
                else if (current.Count == 0)
                    break;
                if (!meter.TrySpend(StepsPerInstruction * closure.TakeExecutedCount()))
                    return false;
                isMatch |= Step(ref closure, current, ref next, value, position, captures);
                var finished = current;
                current = next;
                next = finished;
                next.Count = 0;
            }

            return isMatch;
        }
        finally
        {
            ArrayPool<int>.Shared.Return(memory);
        }
    }

    /// <summary>Advances the threads by one character. A match ends the threads that have a lower priority.</summary>
    /// <returns>Whether a thread has matched.</returns>
    private bool Step(
        scoped ref Closure closure,
        scoped ThreadList current,
        scoped ref ThreadList next,
        scoped ReadOnlySpan<char> value,
        int position,
        scoped Span<int> captures)
    {
        for (var i = 0; i < current.Count; i++)
        {
            var thread = current[i];
            var state = thread[0];
            if (program[state].Operation == Operation.Accept)
            {
                thread[1..].CopyTo(captures);
                return true;
            }

            if (position < value.Length && Pattern.Consumes(program[state], value[position]))
                closure.AddThreads(ref next, state + 1, position + 1, thread[1..]);
        }

        return false;
    }

    /// <summary>Threads in order of priority. Each thread is an instruction index followed by its slots.</summary>
    private ref struct ThreadList(Span<int> memory, int slotCount)
    {
        private readonly Span<int> memory = memory;

        public int Count { get; set; }

        public readonly Span<int> this[int index] => memory.Slice(index * (slotCount + 1), slotCount + 1);

        public void Add(int state, scoped ReadOnlySpan<int> slots)
        {
            var thread = this[Count++];
            thread[0] = state;
            slots.CopyTo(thread[1..]);
        }
    }

    /// <summary>Follows the instructions that consume no character, depth first and without recursion.</summary>
    private ref struct Closure
    {
        private readonly Instruction[] program;
        private readonly ReadOnlySpan<char> value;
        private readonly Span<int> slots;

        /// <summary>The last position at which each instruction was executed.</summary>
        private readonly Span<int> executedAt;

        /// <summary>
        /// The deferred work, in pairs: an instruction index and an unused number, or the complement of a slot index
        /// and the value to restore. An instruction pushes at most one pair.
        /// </summary>
        private readonly Span<int> stack;

        private int stackLength;
        private int executedCount;

        public Closure(Instruction[] program, ReadOnlySpan<char> value, int slotCount, Span<int> memory)
        {
            this.program = program;
            this.value = value;
            slots = memory[..slotCount];
            executedAt = memory.Slice(slotCount, program.Length);
            stack = memory[(slotCount + program.Length)..];
            executedAt.Fill(-1);
        }

        public static int GetLength(int instructionCount, int slotCount) => slotCount + (3 * instructionCount);

        /// <summary>Returns the number of instructions that were executed since the last call.</summary>
        public int TakeExecutedCount()
        {
            var count = executedCount;
            executedCount = 0;
            return count;
        }

        /// <summary>Adds a thread for each instruction that a state leads to, unless an earlier thread has.</summary>
        /// <param name="initialSlots">The slots of the thread that continues, or empty for a new thread.</param>
        public void AddThreads(
            scoped ref ThreadList threads, int state, int position, scoped ReadOnlySpan<int> initialSlots)
        {
            if (initialSlots.IsEmpty)
                slots.Fill(-1);
            else
                initialSlots.CopyTo(slots);
            Follow(ref threads, state, position);
            while (stackLength > 0)
            {
                stackLength -= 2;
                var entry = stack[stackLength];
                if (entry < 0)
                    slots[~entry] = stack[stackLength + 1];
                else
                    Follow(ref threads, entry, position);
            }
        }

        /// <summary>Follows the preferred path from a state, and pushes the alternatives.</summary>
        private void Follow(scoped ref ThreadList threads, int state, int position)
        {
            while (executedAt[state] != position)
            {
                executedAt[state] = position;
                executedCount++;
                var instruction = program[state];
                switch (instruction.Operation)
                {
                    case Operation.Jump:
                        state = instruction.Operand;
                        break;
                    case Operation.Split when instruction.PrefersOperand:
                        Push(state + 1, 0);
                        state = instruction.Operand;
                        break;
                    case Operation.Split:
                        Push(instruction.Operand, 0);
                        state++;
                        break;
                    case Operation.Save:
                        Push(~instruction.Operand, slots[instruction.Operand]);
                        slots[instruction.Operand] = position;
                        state++;
                        break;
                    case Operation.Assert when Pattern.Holds((AssertionKind)instruction.Operand, value, position):
                        state++;
                        break;
                    case Operation.Assert:
                        return;
                    default:
                        threads.Add(state, slots);
                        return;
                }
            }
        }

        private void Push(int entry, int savedValue)
        {
            stack[stackLength++] = entry;
            stack[stackLength++] = savedValue;
        }
    }
}
