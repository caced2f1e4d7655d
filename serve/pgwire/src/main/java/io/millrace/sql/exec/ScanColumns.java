package io.millrace.sql.exec;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.readsAny;
import static io.millrace.optimizer.logical.Scalars.readsOnly;
import static io.millrace.optimizer.logical.Scalars.references;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.InputReference;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.serve.store.Attribute;
import io.millrace.serve.store.Index;
import io.millrace.serve.store.Row;
import io.millrace.serve.store.SortKey;
import io.millrace.serve.store.ValueType;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.SqlTable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntUnaryOperator;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.FloatType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** The columns that one scan reads into registers, and the {@linkplain Attribute attributes} that expressions over them stand for. */
final class ScanColumns {
    private final TableDescriptor table;
    private final List<Index> indexes;
    private final Map<Integer, Read> byRegister = new LinkedHashMap<>();

    private record Read(int register, LogicalType type, Attribute stored) {}

    ScanColumns(ScanNode scan, TableDescriptor table, List<Index> indexes, IntUnaryOperator registerOfId) {
        this(scan, table, indexes, registerOfId, true);
    }

    /** @param isStrict false if a filter takes a value that does not fit its type for NULL */
    ScanColumns(
            ScanNode scan,
            TableDescriptor table,
            List<Index> indexes,
            IntUnaryOperator registerOfId,
            boolean isStrict) {
        this.table = table;
        this.indexes = indexes;
        List<TableColumn> stored = table.storedColumns();
        for (int i = 0; i < scan.columns().size(); i++) {
            Column column = scan.columns().get(i);
            int position = scan.positions().get(i);
            int register = registerOfId.applyAsInt(column.id());
            byRegister.put(
                    register,
                    new Read(
                            register,
                            column.type(),
                            Attribute.column(position, stored.get(position).storage(), () -> {
                                if (isStrict) {
                                    throw invalid(position);
                                }
                            })));
        }
    }

    TableDescriptor table() {
        return table;
    }

    Set<Integer> registers() {
        return byRegister.keySet();
    }

    private SqlFailure invalid(int position) {
        TableColumn column = table.storedColumns().get(position);
        return SqlTable.notOfType(new ResultColumn(column.name(), SqlType.stored(column.resolved())));
    }

    /** What puts some columns of a row into their registers. */
    BiConsumer<Row, Frame> loader(Set<Integer> wanted) {
        Read[] reads = byRegister.values().stream()
                .filter(read -> wanted.contains(read.register))
                .toArray(Read[]::new);
        return (row, frame) -> {
            for (Read read : reads) {
                frame.registers[read.register] = value(row, read);
            }
        };
    }

    private @Nullable Object value(Row row, Read read) {
        int position = read.stored.column();
        Object cell = row.cell(position);
        if (cell == null && row.isInvalid(position)) {
            throw invalid(position);
        }
        try {
            return cell == null ? null : StoredValues.value(cell, read.stored.type(), read.type);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw invalid(position);
        }
    }

    /** The column or the indexed expression that has the value of an expression; null if there is none. */
    @Nullable
    Attribute attribute(Expression given) {
        Expression value = withoutCasts(given);
        if (!readsAny(value, registers())
                || !readsOnly(value, registers())
                || !StoredValues.isSearchable(value.type())) {
            return null;
        } else if (value instanceof InputReference column) {
            return requireNonNull(byRegister.get(column.index())).stored;
        }
        Attribute wanted = Attribute.computed(identity(value), ValueType.of(value.type()), row -> null);
        return indexes.stream()
                .flatMap(index -> index.terms().stream())
                .map(SortKey::attribute)
                .filter(wanted::equals)
                .findFirst()
                .orElse(null);
    }

    /** As many of the first terms of an order as are attributes. */
    List<SortKey> order(List<OrderTerm> terms) {
        List<SortKey> keys = new ArrayList<>();
        for (OrderTerm term : terms) {
            Attribute attribute = attribute(term.value());
            if (attribute == null
                    || !StoredValues.keepsOrder(withoutCasts(term.value()).type())) {
                break;
            }
            keys.add(new SortKey(attribute, !term.isAscending(), !term.nullIsLast()));
        }
        return keys;
    }

    /** Whether an index begins with it. */
    boolean isIndexed(Attribute attribute) {
        return indexes.stream()
                .anyMatch(index -> index.terms().get(0).attribute().equals(attribute));
    }

    /** The term of an index. A row for which the expression fails is indexed as NULL. */
    Attribute indexed(Expression given) {
        Expression value = withoutCasts(given);
        ValueType type = ValueType.of(value.type());
        if (value instanceof InputReference column) {
            return Attribute.column(
                    requireNonNull(byRegister.get(column.index())).stored.column(), type);
        }
        TermCompiler terms = TermCompiler.forRows(Collections.max(registers()) + 1);
        Term term = terms.compile(value);
        BiConsumer<Row, Frame> load = loader(references(value));
        return Attribute.computed(identity(value), type, row -> {
            Frame frame = new Frame(terms.registers(), ReadEnvironment.NONE);
            try {
                load.accept(row, frame);
                Object result = term.of(frame);
                return result == null ? null : StoredValues.cell(result, type);
            } catch (SqlFailure
                    | NotDirectException
                    | ArithmeticException
                    | IllegalArgumentException
                    | DateTimeException e) {
                return null;
            }
        });
    }

    /** The same text for the same expression in any query of the table. */
    private String identity(Expression given) {
        if (given instanceof InputReference column) {
            return "#" + requireNonNull(byRegister.get(column.index())).stored;
        }
        String name = given instanceof Call call
                ? call.function().displayName()
                : given instanceof FieldAccess field
                        ? "." + field.name()
                        : TermCompiler.constant(given) == null ? "NULL" : Token.literal(given.toString());
        return name
                + map(children(given), this::identity)
                + given.type().copy(true).asSummaryString();
    }

    /** Without the casts that keep every value. */
    static Expression withoutCasts(Expression value) {
        boolean isCast = operator(value).equals("CAST")
                || Set.of("textValue", "integerValue", "numericValue", "floatValue")
                        .contains(TermCompiler.kernelOf(value));
        return isCast && keepsValues(operand(value, 0).type(), value.type()) ? withoutCasts(operand(value, 0)) : value;
    }

    private static boolean keepsValues(LogicalType from, LogicalType to) {
        if (from.is(LogicalTypeFamily.EXACT_NUMERIC) && to.is(LogicalTypeFamily.EXACT_NUMERIC)) {
            return LogicalTypeChecks.getScale(to) >= LogicalTypeChecks.getScale(from);
        }
        return from.getTypeRoot() == to.getTypeRoot()
                || (from instanceof FloatType && to instanceof DoubleType)
                || (from.is(LogicalTypeFamily.CHARACTER_STRING) && to.is(LogicalTypeFamily.CHARACTER_STRING));
    }
}
