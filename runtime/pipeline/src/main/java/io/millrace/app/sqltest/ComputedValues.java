package io.millrace.app.sqltest;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;

import io.millrace.app.sqltest.syntax.Literal;
import io.millrace.app.sqltest.syntax.Literal.Kind;
import io.millrace.app.sqltest.syntax.Place;
import io.millrace.app.sqltest.syntax.Step;
import io.millrace.plan.postgres.KernelValues;
import io.millrace.planner.ReadDefinitions;
import io.millrace.sql.exec.ConstantQuery;
import io.millrace.sql.text.SqlFailure;
import java.time.ZonedDateTime;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Replaces the expressions and queries of a test with literals. */
record ComputedValues(Supplier<ReadDefinitions> definitions, ZonedDateTime now) {

    Step.Write of(Step.Write step) {
        if (step instanceof Step.InsertSelect insert) {
            return new Step.Insert(
                    step.place(),
                    step.table(),
                    insert.columns(),
                    rows(insert.query().text(), insert.query().place()));
        } else if (step instanceof Step.Insert insert) {
            return new Step.Insert(step.place(), step.table(), insert.columns(), map(insert.rows(), this::of));
        } else if (step instanceof Step.Update update) {
            return new Step.Update(step.place(), step.table(), of(update.assignments()), of(update.conditions()));
        }
        return step instanceof Step.Delete delete
                ? new Step.Delete(step.place(), step.table(), of(delete.conditions()))
                : step;
    }

    Step.Row of(Step.Row row) {
        return new Step.Row(row.isRemoved(), map(row.values(), this::of), row.place());
    }

    private List<Step.Pair> of(List<Step.Pair> pairs) {
        return map(pairs, pair -> new Step.Pair(pair.column(), of(pair.value())));
    }

    Literal of(Literal value) {
        if (value.kind() != Kind.EXPRESSION) {
            return value;
        }
        List<Step.Row> rows = rows("SELECT (" + value.text() + ")", value.place());
        if (rows.size() != 1) {
            throw value.place()
                    .error(
                            "This expression has " + rows.size() + " values",
                            "For several rows, write INSERT … SELECT.");
        }
        return rows.get(0).values().get(0);
    }

    private List<Step.Row> rows(String query, Place place) {
        try {
            ConstantQuery result = ConstantQuery.run(query, definitions.get(), now);
            return map(
                    result.rows(),
                    row -> new Step.Row(
                            false,
                            map(
                                    range(row.length),
                                    i -> literal(row[i], result.types().get(i), place)),
                            place));
        } catch (SqlFailure e) {
            throw place.error(String.valueOf(e.getMessage()), e.hint());
        }
    }

    private Literal literal(@Nullable Object value, LogicalType type, Place place) {
        if (value == null) {
            return Literal.scalar(Kind.NULL, "", place);
        } else if (value instanceof List<?> elements) {
            return new Literal(
                    Kind.ARRAY,
                    "",
                    elements.stream()
                            .map(element -> literal(element, type.getChildren().get(0), place))
                            .toList(),
                    place);
        } else if (value instanceof byte[] bytes) {
            return Literal.scalar(Kind.BYTES, HexFormat.of().formatHex(bytes), place);
        } else if (value instanceof String text) {
            return Literal.scalar(Kind.STRING, text, place);
        }
        String text = new LiteralText(now.getZone(), false).of(KernelValues.toInternal(value, type), type);
        return Literal.scalar(
                value instanceof Boolean ? Kind.BOOLEAN : text.startsWith("'") ? Kind.STRING : Kind.NUMBER,
                text.replace("'", ""),
                place);
    }
}
