package io.millrace.sql.edit;

import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.Token;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the parts of an INSERT that read no table, as defaults are computed: a list of values, and {@code DO UPDATE}.
 */
public final class DirectRows implements WriteRows {
    private static final @Nullable Object[] NO_ROW = {};

    private final WritePlan plan;
    private final WriteSyntax syntax;
    private final Operands operands;
    private final RowExpression.Environment environment;
    private final WriteRows general;
    private final Runnable checkCanceled;
    private final int width;

    /** @param general computes everything else */
    public DirectRows(
            WritePlan plan,
            Operands operands,
            RowExpression.Environment environment,
            WriteRows general,
            Runnable checkCanceled) {
        this.plan = plan;
        this.syntax = plan.syntax();
        this.operands = operands;
        this.environment = environment;
        this.general = general;
        this.checkCanceled = checkCanceled;
        this.width = plan.rules().descriptor().columns().size();
    }

    @Override
    public Rows rows() {
        return syntax.valueRows.isEmpty() ? general.rows() : computed(this::proposed, general::rows);
    }

    @Override
    public Rows updates(List<Conflict> conflicts) {
        return computed(() -> updated(conflicts), () -> general.updates(conflicts));
    }

    /** After a failure it runs as a query, which gives the error a place and an exact SQLSTATE. */
    @SuppressWarnings("NullAway") // it cannot see in a class file that the elements of an array are nullable
    private Rows computed(Supplier<Optional<List<@Nullable Object[]>>> direct, Supplier<Rows> otherwise) {
        Optional<List<@Nullable Object[]>> rows;
        try {
            rows = direct.get();
        } catch (SqlFailure e) {

            checkCanceled.run();
            rows = Optional.empty();
        }
        return rows.isPresent() ? Rows.of(List.of(), rows.get()) : otherwise.get();
    }

    /** Nothing is computed before all is compiled, since it may advance a sequence. */
    private Optional<List<@Nullable Object[]>> proposed() {
        List<RowExpression> values = new ArrayList<>();
        for (List<List<Token>> row : syntax.valueRows) {
            checkCanceled.run();
            for (int i = 0; i < row.size(); i++) {
                Optional<RowExpression> value = operands.value(row.get(i), List.of(), plan.target(i));
                if (value.isEmpty()) {
                    return Optional.empty();
                }
                values.add(value.get());
            }
        }
        List<@Nullable Object[]> rows = new ArrayList<>();
        Iterator<RowExpression> next = values.iterator();
        for (List<List<Token>> written : syntax.valueRows) {
            @Nullable Object[] row = new Object[width];
            for (int i = 0; i < written.size(); i++) {
                row[plan.target(i)] = next.next().evaluate(NO_ROW, environment);
            }
            rows.add(row);
        }
        return Optional.of(rows);
    }

    private Optional<List<@Nullable Object[]>> updated(List<Conflict> conflicts) {
        List<String> names = List.of(syntax.alias, WritePlan.PROPOSED);
        List<RowExpression> values = new ArrayList<>();
        plan.rules().encoding().keyColumns().forEach(column -> values.add(unchanged(column)));
        for (int column = 0; column < width; column++) {
            List<Token> assigned = plan.assigned(column);
            Optional<RowExpression> value =
                    assigned.isEmpty() ? Optional.of(unchanged(column)) : operands.value(assigned, names, column);
            if (value.isEmpty()) {
                return Optional.empty();
            }
            values.add(value.get());
        }
        return operands.condition(syntax.condition, names).map(condition -> {
            List<@Nullable Object[]> rows = new ArrayList<>();
            conflicts.stream().map(Conflict::both).forEach(row -> {
                checkCanceled.run();
                if (Boolean.TRUE.equals(condition.evaluate(row, environment))) {
                    @Nullable Object[] result = new Object[values.size()];
                    for (int i = 0; i < result.length; i++) {
                        result[i] = values.get(i).evaluate(row, environment);
                    }
                    rows.add(result);
                }
            });
            return rows;
        });
    }

    private static RowExpression unchanged(int column) {
        return (row, environment) -> row[column];
    }
}
