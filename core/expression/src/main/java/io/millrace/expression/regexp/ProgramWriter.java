package io.millrace.expression.regexp;

import io.millrace.expression.regexp.Syntax.Assertion;
import io.millrace.expression.regexp.Syntax.Characters;
import io.millrace.expression.regexp.Syntax.Choice;
import io.millrace.expression.regexp.Syntax.Group;
import io.millrace.expression.regexp.Syntax.Repeat;
import io.millrace.expression.regexp.Syntax.Sequence;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Turns syntax into instructions. Groups that repeat are written out as often as they have to match. */
final class ProgramWriter {
    static final int MOST_INSTRUCTIONS = 1000;

    private final List<Instruction> instructions = new ArrayList<>();

    /** Null if it would be too long, or mean something else than in Java. */
    static @Nullable Program write(Parser.Parsed parsed) {
        ProgramWriter writer = new ProgramWriter();
        if (!parsed.isPlain() || !writer.write(parsed.syntax())) {
            return null;
        }
        writer.add(Instruction.of(Instruction.MATCH, 0));
        return Program.of(parsed, writer.instructions);
    }

    private void add(Instruction instruction) {
        instructions.add(instruction);
    }

    /** Holds the place of a jump or a choice whose target is not known yet. */
    private int reserve() {
        add(Instruction.of(Instruction.JUMP, 0));
        return instructions.size() - 1;
    }

    /** Makes what was reserved lead to the next instruction to be written. */
    private void leadHere(int reserved, int operation) {
        instructions.set(reserved, Instruction.of(operation, instructions.size()));
    }

    /** False if there are too many instructions. */
    private boolean write(Syntax syntax) {
        if (syntax instanceof Sequence sequence) {
            return sequence(sequence.parts());
        } else if (syntax instanceof Choice choice) {
            return choice(choice.alternatives());
        } else if (syntax instanceof Repeat repeat) {
            return repeat(repeat);
        } else if (syntax instanceof Group group) {
            add(Instruction.group(group.number() * 2));
            boolean fits = write(group.content());
            add(Instruction.group(group.number() * 2 + 1));
            return fits;
        } else if (syntax instanceof Characters characters) {
            add(Instruction.characters(Instruction.CHARACTER, characters.set(), 1, 1));
        } else if (syntax instanceof Assertion assertion) {
            int operation = switch (assertion.place()) {
                case START -> Instruction.START;
                case END -> Instruction.END;
                case WORD_BOUNDARY -> Instruction.WORD_BOUNDARY;
            };
            add(Instruction.of(operation, 0));
        }
        return instructions.size() < MOST_INSTRUCTIONS;
    }

    private boolean sequence(List<Syntax> parts) {
        ByteArrayOutputStream literal = new ByteArrayOutputStream();
        for (Syntax part : parts) {
            if (part instanceof Characters characters && characters.set().isSingle()) {
                literal.write(characters.set().first());
                continue;
            }
            literal(literal);
            if (!write(part)) {
                return false;
            }
        }
        literal(literal);
        return true;
    }

    private void literal(ByteArrayOutputStream literal) {
        if (literal.size() > 0) {
            add(Instruction.literal(literal.toByteArray()));
            literal.reset();
        }
    }

    private boolean choice(List<Syntax> alternatives) {
        List<Integer> exits = new ArrayList<>();
        for (int i = 0; i < alternatives.size(); i++) {
            boolean isLast = i == alternatives.size() - 1;
            int choice = isLast ? -1 : reserve();
            if (!write(alternatives.get(i))) {
                return false;
            }
            if (!isLast) {
                exits.add(reserve());
                leadHere(choice, Instruction.CHOICE);
            }
        }
        exits.forEach(exit -> leadHere(exit, Instruction.JUMP));
        return true;
    }

    private boolean repeat(Repeat repeat) {
        if (repeat.content() instanceof Characters characters) {
            int operation = repeat.isLazy() ? Instruction.LAZY : Instruction.GREEDY;
            add(Instruction.characters(operation, characters.set(), repeat.least(), repeat.most()));
            return true;
        }
        for (int i = 0; i < repeat.least(); i++) {
            if (!write(repeat.content())) {
                return false;
            }
        }
        boolean isEndless = repeat.most() == Syntax.UNBOUNDED;
        List<Integer> choices = new ArrayList<>();
        for (int i = repeat.least(); i < (isEndless ? repeat.least() + 1 : repeat.most()); i++) {
            choices.add(reserve());
            if (!write(repeat.content())) {
                return false;
            }
        }
        if (isEndless) {
            add(Instruction.of(Instruction.JUMP, choices.get(0)));
        }
        int operation = repeat.isLazy() ? Instruction.LATE_CHOICE : Instruction.CHOICE;
        choices.forEach(choice -> leadHere(choice, operation));
        return true;
    }
}
