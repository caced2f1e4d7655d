package io.millrace.optimizer.logical;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.without;
import static java.util.Objects.requireNonNull;

import io.millrace.plan.expression.ConstantEvaluator;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.types.logical.LogicalType;

/** What a front end and the passes share while they make one plan. */
public final class PlanningContext {
    private final ReadableConfig settings;
    private final ConstantEvaluator evaluator;
    private final Effects effects = new Effects();
    private final Map<Expression, Optional<Literal>> constants = new HashMap<>();
    private int columns;
    /** By the first id of each run of columns that one place defines. */
    private final NavigableMap<Integer, Optional<Place>> places = new TreeMap<>(Map.of(0, Optional.empty()));

    public PlanningContext(ReadableConfig settings, ConstantEvaluator evaluator) {
        this.settings = settings;
        this.evaluator = evaluator;
    }

    public ReadableConfig settings() {
        return settings;
    }

    public Effects effects() {
        return effects;
    }

    /** See {@link ConstantEvaluator#evaluate}. */
    public Optional<Literal> evaluate(Expression constant) {
        return constants.computeIfAbsent(constant, key -> evaluator.evaluate(key, settings));
    }

    /** A column with a new id. */
    public Column column(String name, LogicalType type) {
        return new Column(columns++, name, type);
    }

    public List<Column> copies(List<Column> originals) {
        return map(originals, original -> column(original.name(), original.type()));
    }

    public Assignment assign(String name, Expression value) {
        return new Assignment(column(name, value.type()), value);
    }

    /** The column with a value: one of those available, or one of the added ones, to which it is appended if necessary. */
    public Column columnFor(Expression value, List<Column> available, List<Assignment> added) {
        for (Column column : available) {
            if (value instanceof InputReference reference && reference.index() == column.id()) {
                return column;
            }
        }
        for (Assignment each : added) {
            if (each.value().equals(value) && !effects.isVolatile(value)) {
                return each.column();
            }
        }
        Assignment created = assign("$f" + (available.size() + added.size()), value);
        added.add(created);
        return created.column();
    }

    /** Runs a step of a front end. The columns that it creates, and so the nodes that define them, have this place, and so do its errors. */
    public <T> T at(Place place, Supplier<T> step) {
        Optional<Place> outer = places.lastEntry().getValue();
        places.put(columns, Optional.of(place));
        try {
            return step.get();
        } catch (PlanningException e) {
            throw e.at(place);
        } finally {
            places.put(columns, outer);
        }
    }

    /** Empty for a node of a pass or of a front end that gave no places. A join has the place of its right input. */
    public Optional<Place> placeOf(LogicalNode node) {
        List<Column> own = node.inputs().isEmpty()
                ? node.columns()
                : without(node.columns(), node.inputs().get(0).columns());
        return own.stream()
                .flatMap(column -> requireNonNull(places.floorEntry(column.id())).getValue().stream())
                .findFirst();
    }
}
