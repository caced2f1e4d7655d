package io.millrace.expression.regexp;

import io.millrace.expression.runtime.Slice;
import java.util.Arrays;

/**
 * Runs a program over UTF-8 bytes, and goes back to the last choice when it fails, in the order that Perl and Java have.
 * It knows ASCII only: where the answer depends on another character, or many ways have been tried, it gives none. Not
 * thread-safe.
 */
final class ByteMatcher {
    /** Outcomes. */
    static final int FOUND = 1;

    static final int NOT_FOUND = 0;
    static final int NOT_KNOWN = -1;

    /** Instead of a position. */
    private static final int FAILED = -1;

    /** What comes next is not ASCII, or has taken too long. */
    private static final int FOREIGN = -2;

    /** Bytes of the longest line end that is one character. */
    private static final int LONGEST_LINE_END = 3;

    /** Ways to try for a byte of text, and for any text, before it is left to who remembers what failed. */
    private static final int RETRIES_PER_BYTE = 32;

    private static final int RETRIES = 1000;

    private static final int FRAME = 3;

    private final Program program;
    private final Instruction[] instructions;

    /** Of each group where it starts and ends, -1 if it has not matched; the first is the whole match. */
    private final int[] groups;

    /**
     * Three numbers a choice: the instruction that made it, a position, and how far the position can move; of a group what it
     * was before.
     */
    private int[] choices = new int[32 * FRAME];

    private int top;

    /** The instruction to go on with after a choice was taken back. */
    private int resumed;

    private int retries;

    private byte[] text = {};
    private int start;
    private int end;
    private boolean isWhole;

    ByteMatcher(Program program) {
        this.program = program;
        this.instructions = program.instructions();
        this.groups = new int[2 * program.groups() + 2];
    }

    /** Where a group of the match starts, -1 if it is not in it. */
    int start(int group) {
        return groups[2 * group];
    }

    int end(int group) {
        return groups[2 * group + 1];
    }

    /** Looks for the first match. */
    int find(Slice in) {
        reset(in, false);
        RequiredLiteral required = program.required();
        boolean[] first = program.first();
        int last = program.isAnchored() ? start : end - program.leastLength();
        int literal = -1;
        int from = start;
        while (from <= last) {
            if (required != null && literal < from + required.leastBefore()) {
                literal = required.search().find(text, from + required.leastBefore(), end);
                if (literal < 0) {
                    return NOT_FOUND;
                } else if (literal - required.mostBefore() > from) {
                    from = literal - required.mostBefore();
                    continue;
                }
            }
            if (first == null || first[text[from] & 0xFF]) {
                int outcome = run(from);
                if (outcome != NOT_FOUND) {
                    return outcome;
                }
            }
            from++;
        }
        return NOT_FOUND;
    }

    /** Matches all of a text. */
    int match(Slice all) {
        reset(all, true);
        return run(start);
    }

    private void reset(Slice in, boolean whole) {
        text = in.bytes();
        start = in.start();
        end = in.end();
        isWhole = whole;
        retries = RETRIES + (int) Math.min((long) in.length() * RETRIES_PER_BYTE, Integer.MAX_VALUE - RETRIES);
    }

    private int run(int from) {
        Arrays.fill(groups, -1);
        groups[0] = from;
        top = 0;
        int next = 0;
        int position = from;
        while (true) {
            Instruction instruction = instructions[next++];
            switch (instruction.operation()) {
                case Instruction.MATCH -> {
                    if (!isWhole || position == end) {
                        groups[1] = position;
                        return FOUND;
                    }
                    position = FAILED;
                }
                case Instruction.CHARACTER -> position = character(instruction, position);
                case Instruction.LITERAL -> position = literal(instruction.literal(), position);
                case Instruction.GREEDY, Instruction.ALL -> position = greedy(instruction, next - 1, position);
                case Instruction.LAZY -> position = lazy(instruction, next - 1, position);
                case Instruction.GROUP -> group(instruction.least(), next - 1, position);
                case Instruction.JUMP -> next = instruction.target();
                case Instruction.CHOICE -> push(next - 1, position, 0);
                case Instruction.LATE_CHOICE -> {
                    push(next - 1, position, 0);
                    next = instruction.target();
                }
                default -> position = assertion(instruction.operation(), position);
            }
            if (position < 0) {
                if (position == FAILED) {
                    position = takeBack();
                }
                if (position < 0) {
                    return position == FAILED ? NOT_FOUND : NOT_KNOWN;
                }
                next = resumed;
            }
        }
    }

    // ---- steps: each gives the position behind what it matched

    private int character(Instruction instruction, int position) {
        if (position == end) {
            return FAILED;
        }
        return instruction.members()[text[position] & 0xFF] ? position + 1 : failure(instruction, position);
    }

    /** What it means that a character is not among those of the table. */
    private int failure(Instruction instruction, int position) {
        return instruction.set().hasOthers() && text[position] < 0 ? FOREIGN : FAILED;
    }

    private int literal(byte[] literal, int position) {
        int behind = position + literal.length;
        if (behind > end) {
            return FAILED;
        }
        for (int i = 0; i < literal.length; i++) {
            if (text[position + i] != literal[i]) {
                return FAILED;
            }
        }
        return behind;
    }

    private int furthest(Instruction repeat, int position) {
        return repeat.most() < end - position && repeat.most() != Syntax.UNBOUNDED ? position + repeat.most() : end;
    }

    private int greedy(Instruction repeat, int index, int from) {
        byte[] in = text;
        boolean[] members = repeat.members();
        int furthest = furthest(repeat, from);
        int position = from;
        while (position < furthest && members[in[position] & 0xFF]) {
            position++;
        }
        if (position < furthest && failure(repeat, position) == FOREIGN) {
            return FOREIGN;
        }
        int least = from + repeat.least();
        if (position < least) {
            return FAILED;
        }
        if (position > least && repeat.operation() == Instruction.GREEDY) {
            push(index, position, least);
        }
        return position;
    }

    private int lazy(Instruction repeat, int index, int from) {
        int position = from;
        for (int i = 0; i < repeat.least(); i++) {
            position = character(repeat, position);
            if (position < 0) {
                return position;
            }
        }
        push(index, position, furthest(repeat, from));
        return position;
    }

    private void group(int place, int index, int position) {
        if (top > 0) {
            push(index, groups[place], 0);
        }
        groups[place] = position;
    }

    private int assertion(int operation, int position) {
        return switch (operation) {
            case Instruction.START -> position == start ? position : FAILED;
            case Instruction.END -> isEnd(position);
            default -> wordBoundary(position);
        };
    }

    /** The end, or before the line end that ends the text; not between the two characters of one. */
    private int isEnd(int position) {
        int rest = end - position;
        if (rest == 0) {
            return position;
        }
        byte next = text[position];
        if (next < 0) {
            return rest <= LONGEST_LINE_END ? FOREIGN : FAILED;
        }
        boolean isLineEnd = rest == 1
                ? next == '\r' || (next == '\n' && (position == start || text[position - 1] != '\r'))
                : rest == 2 && next == '\r' && text[position + 1] == '\n';
        return isLineEnd ? position : FAILED;
    }

    private int wordBoundary(int position) {
        byte before = position == start ? (byte) ' ' : text[position - 1];
        byte after = position == end ? (byte) ' ' : text[position];
        if (before < 0 || after < 0) {
            return FOREIGN;
        }
        return CharacterSet.WORD.has(before) != CharacterSet.WORD.has(after) ? position : FAILED;
    }

    // ---- choices

    private void push(int instruction, int position, int bound) {
        if (top == choices.length) {
            choices = Arrays.copyOf(choices, 2 * top);
        }
        choices[top] = instruction;
        choices[top + 1] = position;
        choices[top + 2] = bound;
        top += FRAME;
    }

    /** Goes on with the last choice that has another way: sets {@link #resumed} and gives the position there. */
    private int takeBack() {
        while (top > 0) {
            int frame = top - FRAME;
            int index = choices[frame];
            int position = choices[frame + 1];
            int bound = choices[frame + 2];
            Instruction instruction = instructions[index];
            top = frame;
            resumed = index + 1;
            switch (instruction.operation()) {
                case Instruction.GROUP -> {
                    groups[instruction.least()] = position;
                    continue;
                }
                case Instruction.CHOICE -> resumed = instruction.target();
                case Instruction.GREEDY -> {
                    position--;
                    if (position > bound) {
                        push(index, position, bound);
                    }
                }
                case Instruction.LAZY -> {
                    position = position == bound ? FAILED : character(instruction, position);
                    if (position == FAILED) {
                        continue;
                    } else if (position >= 0) {
                        push(index, position, bound);
                    }
                }
                default -> {}
            }
            return retries-- > 0 ? position : FOREIGN;
        }
        return FAILED;
    }
}
