package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.optimizer.logical.Place;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Functions;
import io.millrace.planner.postgres.value.GenericFunctions;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Obstacles;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.postgres.value.Value;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** Resolves the names and types of a statement's query, and builds its logical plan. Each method throws a {@link Refusal} at what is wrong. */
public final class Binder {
    private final Binding binding;
    private final QueryBinder queries;

    /** @param places for the errors of the optimizer */
    public Binder(Catalog catalog, Function<Span, Place> places) {
        this.binding = new Binding(catalog, catalog.zone(), places);
        this.queries = new QueryBinder(binding, Scope.EMPTY);
    }

    /** The names of all built-in functions, sorted. */
    public static Set<String> functionNames() {
        Casts casts = new Casts(ZoneOffset.UTC, UserTypes.NONE);
        Set<String> generic = new GenericFunctions(casts, new Operators(casts, false)).names();
        return Stream.of(
                        Functions.names(),
                        generic,
                        SetFunctions.names(),
                        Aggregates.names(),
                        Windows.FUNCTIONS,
                        Set.of("grouping"))
                .flatMap(Set::stream)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The query of an INSERT gives all columns that its table takes. */
    public BoundQuery bind(Statement.WithQuery statement) {
        if (statement instanceof Statement.Insert insert) {
            return Invalid.at(insert.at(), () -> insert(insert));
        }
        Binding own =
                statement instanceof Statement.CreateAs plain && !plain.isStored() ? binding.forView(plain) : binding;
        Block query = new QueryBinder(own, Scope.EMPTY).resolved(statement.query());
        return BoundQuery.of(own, statement instanceof Statement.CreateAs view ? view(view, query) : query, List.of());
    }

    /** All that keeps a statement from being bound, as far as one error does not hide another. */
    public List<Refusal> obstacles(Statement.WithQuery statement) {
        Obstacles obstacles = new Obstacles();
        binding.obstacles = obstacles;
        var unused = obstacles.ofTable(() -> bind(statement).written(), List::of);
        return obstacles.found();
    }

    private static Block view(Statement.CreateAs view, Block query) {
        Block block = query.withColumns(Field.renamed(query.columns(), view.columns(), view.at()));
        Set<String> names = new HashSet<>();
        for (Field column : block.columns()) {
            if (!names.add(column.name())) {
                throw view.at()
                        .error(
                                "Column '" + column.name() + "' is selected twice",
                                "Give each column its own name with AS.");
            }
        }
        for (String column : view.key()) {
            if (!names.remove(column)) {
                throw view.at()
                        .error(
                                "The primary key has '" + column + "' twice, or the query does not select it",
                                "Name columns of the query.");
            }
        }
        if (names.isEmpty()) {
            throw view.at().unsupported("A view without columns", null);
        }
        return block;
    }

    private BoundQuery insert(Statement.Insert insert) {
        Catalog.Table table = binding.table(insert.path(), insert.at());
        List<String> names = insert.columns().isEmpty() ? table.written() : insert.columns();
        for (String name : names) {
            if (!table.written().contains(name)) {
                throw new Invalid(
                        "Column '" + name + "' does not exist, or cannot be written",
                        Binding.hintFor(name, table.written()));
            } else if (names.indexOf(name) != names.lastIndexOf(name)) {
                throw new Invalid("Column '" + name + "' is named twice", null);
            }
        }
        UnaryOperator<List<Value>> assigned = values -> {
            if (values.size() > names.size()
                    || (values.size() < names.size() && !insert.columns().isEmpty())) {
                throw new Invalid(
                        "The query has " + values.size() + " columns, but " + names.size() + " are to be written",
                        null);
            }
            return zip(values, names, (value, name) -> assigned(value, table.type(), name));
        };
        Block block = insert.query() instanceof Query.Values values
                ? queries.values(map(queries.rows(values), assigned))
                : queries.bind(insert.query());
        List<Value> values = assigned.apply(block.values());
        List<String> given = names.subList(0, values.size());
        return BoundQuery.of(
                binding,
                new Block(
                        block.rows(),
                        map(
                                table.written(),
                                name -> new Field(
                                        name,
                                        given.contains(name)
                                                ? values.get(given.indexOf(name))
                                                : omitted(table.type(), name)))),
                given);
    }

    private Value assigned(Value value, RowType table, String column) {
        try {
            return binding.casts.assigned(value, Type.of(table.getTypeAt(table.getFieldIndex(column))));
        } catch (Invalid e) {
            throw new Invalid("The query does not fit column '" + column + "'", e.getMessage() + ". Add a cast.");
        }
    }

    private static Value omitted(RowType table, String column) {
        LogicalType type = table.getTypeAt(table.getFieldIndex(column));
        if (!type.isNullable()) {
            throw new Invalid("Column '" + column + "' is NOT NULL, but the INSERT gives it no value", null);
        }
        return Literals.of(null, Type.of(type));
    }
}
