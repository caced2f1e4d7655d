package io.millrace.sql.edit;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.RowFilter;
import io.millrace.serve.table.TableColumn;
import io.millrace.sql.edit.TableRules.ForeignKey;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A foreign key with the present definitions of its two tables. It tells which value of the parent a row has or refers to. */
final class Link {
    private static final Set<BaseType> INTEGERS = Set.of(BaseType.INT2, BaseType.INT4, BaseType.INT8);
    private static final Set<BaseType> TEXTS = Set.of(BaseType.TEXT, BaseType.VARCHAR, BaseType.UUID);

    final ForeignKey key;
    final TableRules child;
    final TableRules parent;
    final List<Integer> parentColumns;

    /** Null for a primary key whose values have one spelling. */
    private final TableRules.@Nullable Unique unique;

    /**
     * A value of the referenced columns.
     *
     * @param identity the same exactly for equal values
     * @param cells as they are stored
     */
    record Value(List<String> identity, List<JsonNode> cells) {}

    Link(ForeignKey key, TableRules child, TableRules parent) {
        this.key = key;
        this.child = child;
        this.parent = parent;
        List<String> primaryKey = parent.descriptor().primaryKey();
        List<String> names = key.reference().columns().isEmpty()
                ? primaryKey
                : key.reference().columns();
        this.parentColumns = names.stream()
                .map(parent.descriptor().columns().stream()
                        .map(TableColumn::name)
                        .toList()::indexOf)
                .toList();
        Set<String> written = names.stream().map(Clause::quoted).collect(Collectors.toSet());
        this.unique = parent.constraints().uniques().stream()
                .filter(each -> !each.isPartial()
                        && each.keys().stream()
                                .map(Link::respelled)
                                .collect(Collectors.toSet())
                                .equals(written))
                .findFirst()
                .orElse(null);
        if (names.size() != key.columns().size()
                || parentColumns.contains(-1)
                || (unique == null && !Set.copyOf(names).equals(Set.copyOf(primaryKey)))) {
            throw new SqlFailure(
                    SqlState.INVALID_FOREIGN_KEY,
                    "foreign key \"" + key.name() + "\" matches no unique constraint of \"" + key.parent() + "\"",
                    "Drop it, or add NOT ENFORCED.");
        }
    }

    private static String respelled(String key) {
        return key.matches("\"[^\"]+\"") ? Clause.quoted(key.substring(1, key.length() - 1)) : key;
    }

    String childName() {
        return child.descriptor().name();
    }

    /** Null if the row is, or one of the columns is NULL. */
    @Nullable
    Value ofParent(@Nullable Object @Nullable [] row) {
        if (row == null || parentColumns.stream().anyMatch(column -> row[column] == null)) {
            return null;
        }
        return new Value(
                unique == null
                        ? parent.encoding().keyOf(row).parts()
                        : Objects.requireNonNull(unique.value().apply(row)),
                parentColumns.stream()
                        .map(column -> RowEncoding.parsed(row[column]))
                        .toList());
    }

    /** Null if the row refers to nothing. A value that the parent cannot have gets no identity. */
    @Nullable
    Value ofChild(@Nullable Object @Nullable [] row) {
        long nulls = row == null
                ? 0
                : key.columns().stream().filter(column -> row[column] == null).count();
        if (row == null
                || nulls == key.columns().size()
                || (nulls > 0 && !key.reference().isMatchFull())) {
            return null;
        }
        @Nullable Object[] referenced = new Object[parent.encoding().width()];
        for (int i = 0; i < parentColumns.size(); i++) {
            referenced[parentColumns.get(i)] = asParents(row[key.columns().get(i)], parentColumns.get(i));
        }
        Value value = ofParent(referenced);
        return value != null
                ? value
                : new Value(
                        List.of(),
                        key.columns().stream()
                                .map(column -> RowEncoding.parsed(row[column]))
                                .toList());
    }

    private @Nullable Object asParents(@Nullable Object value, int column) {
        Object adopted = value == null ? null : parent.encoding().adopt(value, column);
        try {
            return adopted == null ? null : parent.stored(adopted, column);
        } catch (SqlFailure notOfItsType) {
            return null;
        }
    }

    /** The same for all foreign keys to these columns. */
    String lockName(Value value) {
        return "(" + String.join(", ", unique == null ? parent.descriptor().primaryKey() : unique.keys()) + ")=("
                + String.join(", ", value.identity()) + ")";
    }

    boolean isIn(TableView parents, Value value) {
        return !value.identity().isEmpty()
                && (unique == null
                        ? parents.pending().row(parents.moment(), value.identity()) != null
                        : parents.owner(new UniqueValue(unique, value.identity()))
                                .isPresent());
    }

    /** The rows that refer to one of some values. */
    Stream<@Nullable Object[]> referring(TableView children, Collection<Value> values) {
        Set<List<String>> wanted = values.stream().map(Value::identity).collect(Collectors.toSet());
        return children.pending()
                .rows(children.moment().where(RowCondition.of(candidates(values))))
                .<@Nullable Object[]>map(child.encoding()::decode)
                .filter(row -> {
                    Value value = ofChild(row);
                    return value != null && wanted.contains(value.identity());
                });
    }

    /** A condition that an index can serve, on the first column whose equal values are stored alike in both tables. */
    private List<RowFilter> candidates(Collection<Value> values) {
        for (int i : IntStream.range(0, parentColumns.size()).toArray()) {
            TableColumn column = child.descriptor().columns().get(key.columns().get(i));
            SqlType own = child.encoding().type(key.columns().get(i));
            SqlType other = parent.encoding().type(parentColumns.get(i));
            boolean isAlike = (INTEGERS.contains(own.base()) && INTEGERS.contains(other.base()))
                    || (TEXTS.contains(own.base())
                            && parent.column(parentColumns.get(i)).equality() != TableRules.Equality.LOOSE
                            && column.textType()
                                    .equals(parent.descriptor()
                                            .columns()
                                            .get(parentColumns.get(i))
                                            .textType()));
            if (isAlike
                    && !own.isArray()
                    && values.stream().noneMatch(value -> value.cells().get(i).isNull())) {
                return List.of(new RowFilter(
                        column,
                        RowFilter.Comparison.IN,
                        values.stream()
                                .map(value ->
                                        '"' + value.cells().get(i).asText().replace("\"", "\"\"") + '"')
                                .collect(Collectors.joining(","))));
            }
        }
        return List.of();
    }

    /** @param isRemoved whether the parent has lost the value, or else a row refers to one that it lacks */
    SqlFailure violation(Value value, boolean isRemoved) {
        TableRules table = isRemoved ? parent : child;
        List<String> names = new ArrayList<>();
        (isRemoved ? parentColumns : key.columns())
                .forEach(column ->
                        names.add(table.descriptor().columns().get(column).name()));
        String shown = "Key (" + String.join(", ", names) + ")=("
                + value.cells().stream().map(JsonNode::asText).collect(Collectors.joining(", ")) + ")";
        return new SqlFailure(
                        SqlState.FOREIGN_KEY_VIOLATION,
                        (isRemoved ? "update or delete" : "insert or update") + " on table \""
                                + table.descriptor().name() + "\" violates foreign key constraint \"" + key.name()
                                + "\"" + (isRemoved ? " on table \"" + childName() + "\"" : ""),
                        shown
                                + (isRemoved
                                        ? " is still referenced."
                                        : " is not present in table \"" + key.parent() + "\"."))
                .ofConstraint(key.name());
    }
}
