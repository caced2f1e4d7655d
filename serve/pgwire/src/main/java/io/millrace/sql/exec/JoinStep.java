package io.millrace.sql.exec;

import io.millrace.plan.spec.JoinType;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A nested loop. The scans of the inner side search for the values of each outer row.
 *
 * @param type neither right nor full
 */
record JoinStep(JoinType type, Step outer, Step inner, int[] innerColumns, Term condition) implements Step.Producer {
    Step asStep() {
        String name = switch (type) {
            case INNER -> "";
            case SEMI -> " Semi Join";
            case ANTI -> " Anti Join";
            default -> " Left Join";
        };
        return outer.then("Nested Loop" + name, List.of(inner), this);
    }

    @Override
    public boolean run(Frame frame, BooleanSupplier consumer) {
        return outer.run(frame, () -> join(frame, consumer));
    }

    private boolean join(Frame frame, BooleanSupplier consumer) {
        frame.spendRows(1);
        if (type == JoinType.SEMI || type == JoinType.ANTI) {
            boolean hasNoMatch = inner.run(frame, () -> !condition.holds(frame));
            return hasNoMatch == (type == JoinType.SEMI) || consumer.getAsBoolean();
        }
        boolean[] hasMatch = {false};
        boolean continues = inner.run(frame, () -> {
            if (!condition.holds(frame)) {
                return true;
            }
            hasMatch[0] = true;
            return consumer.getAsBoolean();
        });
        if (hasMatch[0] || type == JoinType.INNER) {
            return continues;
        }
        frame.clear(innerColumns);
        return consumer.getAsBoolean();
    }
}
