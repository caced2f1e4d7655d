package io.millrace.sql.edit;

import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.Token;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes a write that reads nothing but its own rows without DuckDB: a list of values, the rows of given keys, and {@code DO UPDATE}.
 */
public final class DirectRows implements WriteRows {
    private static final @Nullable Object[] NO_ROW = {};
    private static final int MAX_KEYS = 10_000;

    private final WritePlan plan;
    private final WriteSyntax syntax;
    private final TableView table;
    private final Operands operands;
    private final RowExpression.Environment environment;
    private final WriteRows general;
    private final Runnable checkCanceled;
    private final int width;

    /** @param general computes everything else */
    public DirectRows(
            WritePlan plan,
            TableView table,
            Operands operands,
            RowExpression.Environment environment,
            WriteRows general,
            Runnable checkCanceled) {
        this.plan = plan;
        this.syntax = plan.syntax();
        this.table = table;
        this.operands = operands;
        this.environment = environment;
        this.general = general;
        this.checkCanceled = checkCanceled;
        this.width = table.rules().descriptor().columns().size();
    }

    @Override
    public Rows rows() {
        return computed(syntax.verb == WriteSyntax.Verb.INSERT ? this::proposed : this::changed, general::rows);
    }

    @Override
    public Rows updates(List<Conflict> conflicts) {
        return computed(
                () -> updated(List.of(syntax.alias, WritePlan.PROPOSED), () -> conflicts.stream()
                        .map(Conflict::both)),
                () -> general.updates(conflicts));
    }

    /** After a failure DuckDB has its turn, since it accepts more, and gives errors a place and an exact SQLSTATE. */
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
        return rows.isEmpty() ? Optional.empty() : Optional.of(rows);
    }

    private Optional<List<@Nullable Object[]>> changed() {
        if (!syntax.source.isEmpty()) {
            return Optional.empty();
        }
        return keys().flatMap(keys -> updated(
                List.of(syntax.alias), () -> keys.stream().map(table::row).filter(Objects::nonNull)));
    }

    /** The only keys whose rows can meet the condition; empty if it does not tell. */
    private Optional<Set<WriteSet.Key>> keys() {
        TableRules rules = table.rules();
        List<List<List<Token>>> choices =
                KeyCondition.of(syntax.condition, rules.descriptor().visibleKey(), syntax.alias);
        List<@Nullable Object[]> keys = Collections.singletonList(new Object[choices.size()]);
        for (int part = 0; part < choices.size(); part++) {
            int column = rules.encoding().keyColumns().get(part);
            List<@Nullable Object[]> longer = new ArrayList<>();
            for (List<Token> choice : choices.get(part)) {
                Optional<RowExpression> constant = operands.value(choice, List.of(), column);
                if (constant.isEmpty()
                        || rules.column(column).equality() == TableRules.Equality.LOOSE
                        || longer.size() > MAX_KEYS) {
                    return Optional.empty();
                }
                try {
                    Object value = constant.get().evaluate(NO_ROW, environment);
                    for (int i = 0; value != null && i < keys.size(); i++) {
                        @Nullable Object[] key = keys.get(i).clone();
                        key[part] = rules.stored(value, column);
                        longer.add(key);
                    }
                } catch (SqlFailure e) {
                    return Optional.empty(); // a value that the column cannot hold may still be compared with it
                }
            }
            keys = longer;
        }
        Set<WriteSet.Key> found = new LinkedHashSet<>();
        for (int i = 0; !choices.isEmpty() && i < keys.size(); i++) {
            found.add(rules.encoding().key(keys.get(i), 0));
        }
        return choices.isEmpty() ? Optional.empty() : Optional.of(found);
    }

    /** @param names of the rows that each candidate consists of, of which the first is the stored one */
    private Optional<List<@Nullable Object[]>> updated(
            List<String> names, Supplier<Stream<@Nullable Object[]>> candidates) {
        List<RowExpression> values = new ArrayList<>();
        table.rules().encoding().keyColumns().forEach(column -> values.add(unchanged(column)));
        for (int column = 0; !syntax.deletes() && column < width; column++) {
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
            candidates.get().forEach(row -> {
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
