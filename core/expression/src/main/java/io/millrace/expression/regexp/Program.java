package io.millrace.expression.regexp;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A compiled pattern, and what is known of its matches before one is tried. Immutable.
 *
 * @param groups how many groups capture
 * @param isAnchored whether a match can start only where the text does
 * @param leastLength of a match
 * @param first a flag for each byte that a match can start with; null if it can be empty
 * @param required what every match contains; null if nothing is known
 */
record Program(
        Instruction[] instructions,
        int groups,
        boolean isAnchored,
        int leastLength,
        boolean @Nullable [] first,
        @Nullable RequiredLiteral required) {

    static Program of(Parser.Parsed parsed, List<Instruction> written) {
        Syntax syntax = parsed.syntax();
        Instruction[] instructions = written.toArray(Instruction[]::new);
        Following start = Following.of(instructions, 0);
        for (int i = 0; i < instructions.length; i++) {
            Instruction repeat = instructions[i];
            if (repeat.operation() == Instruction.GREEDY
                    && Following.of(instructions, i + 1).cannotStartWith(repeat.set())) {
                instructions[i] = Instruction.characters(Instruction.ALL, repeat.set(), repeat.least(), repeat.most());
            }
        }
        boolean canBeEmpty = syntax.leastLength() == 0;
        return new Program(
                instructions,
                parsed.groups(),
                syntax.isAnchored(),
                syntax.leastLength(),
                canBeEmpty ? null : start.characters().table(start.characters().hasOthers()),
                RequiredLiteral.of(syntax));
    }
}
