package io.millrace.sql.exec;

import static io.millrace.optimizer.logical.Lists.concat;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A compiled node of a {@link DirectPlan}. Thread-safe.
 *
 * @param label its line in {@code EXPLAIN}, after a run
 * @param size the rows that the table with which it begins had when it was planned
 */
record Step(Producer producer, Label label, List<Step> inputs, ScanCondition.Reach reach, long size) {
    /** Puts one row after the other into the registers of its columns. */
    @FunctionalInterface
    interface Producer {
        /**
         * @param consumer called for each row; it returns false to get no more
         * @return false if the consumer did
         */
        boolean run(Frame frame, BooleanSupplier consumer);
    }

    @FunctionalInterface
    interface Label {
        String of(Frame frame, boolean withCounts);
    }

    boolean run(Frame frame, BooleanSupplier consumer) {
        return producer.run(frame, consumer);
    }

    /** A step that reads this one, and that {@code EXPLAIN} does not show. */
    Step with(Producer next) {
        return new Step(next, label, inputs, reach, size);
    }

    /** A step that reads this one first, and perhaps others. */
    Step then(String name, List<Step> others, Producer next) {
        return new Step(next, (frame, withCounts) -> name, concat(List.of(this), others), reach, size);
    }

    Step reaching(ScanCondition.Reach other) {
        return new Step(producer, label, inputs, other, size);
    }

    void explain(Frame frame, boolean withCounts, int depth, List<String> lines) {
        lines.add((depth == 0 ? "" : "      ".repeat(depth - 1) + "  ->  ") + label.of(frame, withCounts));
        inputs.forEach(input -> input.explain(frame, withCounts, depth + 1, lines));
    }
}
