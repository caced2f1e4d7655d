package io.millrace.app.rules;

import io.millrace.planner.postgres.RowBinder;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.Refusal;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.edit.RowExpression;
import io.millrace.sql.table.GeneratedKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;

/** Compiles the expressions of writes to one table, and keeps those that were used last. Thread-safe. */
final class ShapeCompiler implements RowExpression.Compiler {
    private static final int MAX_SHAPES = 500;

    private final RowBinder binder;
    private final TableDescriptor table;
    private final Map<RowExpression.Shape, Optional<RowExpression>> known = new LinkedHashMap<>(16, 0.75f, true);

    ShapeCompiler(RowBinder binder, TableDescriptor table) {
        this.binder = binder;
        this.table = table;
    }

    @Override
    public synchronized Optional<RowExpression> compile(RowExpression.Shape shape) {
        if (known.size() > MAX_SHAPES) {
            known.remove(known.keySet().iterator().next());
        }
        return known.computeIfAbsent(shape, this::bind);
    }

    private Optional<RowExpression> bind(RowExpression.Shape shape) {
        List<RowBinder.Input> inputs = new ArrayList<>();
        shape.rows().forEach(row -> inputs.addAll(inputs(table, row)));
        for (int i = 0; i < shape.parameters().size(); i++) {
            String type = shape.parameters().get(i);
            inputs.add(new RowBinder.Input("", "$" + (i + 1), type.isEmpty() ? null : type(type)));
        }
        try {
            return Optional.of(new CompiledFormula(
                    binder,
                    new RowBinder.Formula(Clause.of(shape.sql()).expression(), inputs, Map.of(), type(shape.result())),
                    RowExpression.Environment::sequence));
        } catch (Refusal e) {
            return Optional.empty();
        }
    }

    static List<RowBinder.Input> inputs(TableDescriptor table, String alias) {
        return GeneratedKey.withColumns(table).stream()
                .map(column -> new RowBinder.Input(alias, column.name(), type(column.type())))
                .toList();
    }

    static LogicalType type(String written) {
        return LogicalTypeParser.parse(written.replaceAll(" \\*\\w+TIME\\*", ""), ShapeCompiler.class.getClassLoader());
    }
}
