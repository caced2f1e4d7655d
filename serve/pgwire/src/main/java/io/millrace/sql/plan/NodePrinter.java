package io.millrace.sql.plan;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.operator;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Equality;
import io.millrace.optimizer.logical.ExpandNode;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.RecursionNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.SetOperationNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.optimizer.logical.WorkingTableNode;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.spec.JoinType;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Prints a plan without dependent joins. Each node is a query, whose columns are named by their ids. */
final class NodePrinter {
    private final ScalarPrinter scalars;
    private final AggregatePrinter aggregates;
    private final Function<ScanNode, String> scans;
    private final Map<SharedNode.Definition, String> sharedNames = new HashMap<>();
    private final List<String> shared = new ArrayList<>();

    /** @param scans gives the FROM item with its columns {@code c0}, {@code c1}, … */
    NodePrinter(KernelCalls kernels, Function<ScanNode, String> scans) {
        this.scalars = new ScalarPrinter(kernels);
        this.aggregates = new AggregatePrinter(scalars);
        this.scans = scans;
    }

    String query(List<String> items, LogicalNode rows, List<SortKey> order) {
        String body = select(items, from(rows)) + AggregatePrinter.order(order);
        return (shared.isEmpty() ? "" : "WITH " + String.join(", ", shared) + " ") + body;
    }

    static String name(Column column) {
        return "c" + column.id();
    }

    static String names(List<Column> columns) {
        return String.join(", ", map(columns, NodePrinter::name));
    }

    private static String as(String sql, Column column) {
        return sql.equals(name(column)) ? sql : sql + " AS " + name(column);
    }

    private static List<String> renamed(List<Column> sources, List<Column> targets) {
        return zip(sources, targets, (source, target) -> as(name(source), target));
    }

    private static String select(List<String> items, String from) {
        return "SELECT " + (items.isEmpty() ? "1" : String.join(", ", items)) + " FROM " + from;
    }

    private String table(LogicalNode node) {
        return "(" + print(node) + ")";
    }

    /** A FROM clause, with a WHERE clause if there is one. */
    private String from(LogicalNode node) {
        if (node instanceof FilterNode filter) {
            return table(filter.input()) + " WHERE " + scalars.condition(filter.condition());
        }
        return node instanceof JoinNode join ? join(join) : table(node);
    }

    private String extended(LogicalNode input, List<String> added) {
        return select(concat(map(input.columns(), NodePrinter::name), added), from(input));
    }

    private String print(LogicalNode node) {
        if (node instanceof ScanNode scan) {
            return select(
                    zip(
                            scan.columns(),
                            scan.positions(),
                            (column, position) ->
                                    as(Representation.ofStored("stored.c" + position, column.type()), column)),
                    scans.apply(scan) + " AS stored");
        } else if (node instanceof ProjectNode project) {
            return select(
                    map(project.assignments(), each -> as(scalars.print(each.value()), each.column())),
                    from(project.input()));
        } else if (node instanceof FilterNode || node instanceof JoinNode) {
            return extended(node, List.of());
        } else if (node instanceof AggregateNode groups) {
            return select(
                            concat(map(groups.keys(), NodePrinter::name), calls(groups.calls(), "")),
                            from(groups.input()))
                    + " GROUP BY " + (groups.keys().isEmpty() ? "()" : names(groups.keys()));
        } else if (node instanceof WindowNode window) {
            return extended(window.input(), calls(window.calls(), aggregates.over(window)));
        } else if (node instanceof TopNNode top) {
            return top(top);
        } else if (node instanceof ValuesNode values) {
            return values(values);
        } else if (node instanceof SetOperationNode union) {
            return String.join(
                    " UNION ALL ",
                    zip(
                            union.inputs(),
                            union.arguments(),
                            (input, columns) -> select(renamed(columns, union.columns()), from(input))));
        } else if (node instanceof ExpandNode expand) {
            return extended(
                    expand.input(),
                    zip(
                            range(expand.added().size()),
                            expand.added(),
                            (i, column) -> as(
                                    "unnest(["
                                            + String.join(
                                                    ", ", map(expand.copies(), copy -> scalars.print(copy.get(i))))
                                            + "])",
                                    column)));
        } else if (node instanceof TableFunctionNode call) {
            return function(call);
        } else if (node instanceof SharedNode reader) {
            return select(renamed(reader.sources(), reader.columns()), definition(reader.definition()));
        } else if (node instanceof WorkingTableNode working) {
            return working(working.name(), working.columns());
        } else if (node instanceof RecursionNode recursion) {
            return recursion(recursion);
        }
        throw new UnprintableException("This clause");
    }

    private List<String> calls(List<Aggregation> calls, String over) {
        return map(calls, call -> as(aggregates.print(call, over), call.result()));
    }

    private String join(JoinNode join) {
        Equality excluded = join.type() == JoinType.ANTI ? notIn(join) : null;
        if (excluded != null) {
            return table(join.left()) + " WHERE " + scalars.print(excluded.left()) + " NOT IN ("
                    + select(List.of(scalars.print(excluded.right())), from(join.right())) + ")";
        }
        return table(join.left()) + " " + join.type() + " JOIN " + table(join.right()) + " ON "
                + scalars.condition(join.condition());
    }

    /** The comparison of a {@code NOT IN}. As a condition with tests for NULL, it would be evaluated for all pairs of rows. */
    private static @Nullable Equality notIn(JoinNode join) {
        List<Expression> parts =
                operator(join.condition()).equals("OR") ? Scalars.children(join.condition()) : List.of();
        for (Expression part : matching(parts, each -> operator(each).equals("="))) {
            List<Expression> tests = map(
                    matching(Scalars.children(part), side -> side.type().isNullable()),
                    side -> Scalars.check("IS NULL", side));
            if (Set.copyOf(append(tests, part)).equals(Set.copyOf(parts))) {
                return Equality.between(join.left().ids(), join.right().ids(), part).stream()
                        .findFirst()
                        .orElse(null);
            }
        }
        return null;
    }

    private String top(TopNNode top) {
        String order = AggregatePrinter.order(top.order());
        Column column = top.number();
        if (top.partition().isEmpty() && column == null) {
            return extended(top.input(), List.of()) + order + " LIMIT " + Math.max(0, top.last() - top.first() + 1)
                    + " OFFSET " + (top.first() - 1);
        }
        String number = "row_number()" + AggregatePrinter.over(top.partition(), order);
        return extended(top.input(), column == null ? List.of() : List.of(as(number, column))) + " QUALIFY " + number
                + " BETWEEN " + top.first() + " AND " + top.last();
    }

    private String values(ValuesNode values) {
        if (values.columns().isEmpty() || values.rows().isEmpty()) {
            return select(
                    map(values.columns(), column -> as(Representation.literal(null, column.type()), column)),
                    "range(" + values.rows().size() + ")");
        }
        return "SELECT * FROM (VALUES "
                + String.join(", ", map(values.rows(), row -> "(" + String.join(", ", map(row, scalars::print)) + ")"))
                + ") AS v(" + names(values.columns()) + ")";
    }

    /** In a select list, {@code unnest} keeps the order of the rows and of their elements. */
    private String function(TableFunctionNode call) {
        Expression argument = call.arguments().get(0);
        String target = call.target().name();
        if (target.equals("REPLICATE_ROWS")) {
            return extended(
                    call.input(),
                    List.of(as(
                            "unnest(system.main.range(" + scalars.print(argument) + "))",
                            call.results().get(0))));
        } else if (!target.startsWith("UNNEST_ROWS")) {
            throw new UnprintableException("The function " + target);
        }
        LogicalType element = Representation.element(argument.type());
        List<String> results = new ArrayList<>(
                element instanceof RowType row
                        ? map(
                                row.getFields(),
                                field -> ScalarPrinter.member(
                                        "element", Token.literal(field.getName()), field.getType()))
                        : List.of(Representation.cast("element", element)));
        results.add("place::INTEGER");
        List<String> kept = map(call.input().columns(), NodePrinter::name);
        List<String> added = zip(call.results(), results, (column, sql) -> as(sql, column));
        String condition = scalars.condition(call.condition());
        if (call.type() == JoinType.INNER) {
            return "SELECT * FROM (" + select(concat(kept, added), elements(call, kept)) + ") WHERE " + condition;
        }
        String all =
                select(concat(kept, concat(added, List.of("owner", "place"))), elements(call, append(kept, "owner")));
        String judged = "SELECT *, place IS NOT NULL AND (" + condition + ") IS TRUE AS matches FROM (" + all + ")";
        return select(
                        concat(
                                kept,
                                map(
                                        call.results(),
                                        column -> as("CASE WHEN matches THEN " + name(column) + " END", column))),
                        "(" + judged + ")")
                + (call.condition().equals(Scalars.TRUE)
                        ? ""
                        : " QUALIFY matches OR (coalesce(place, 1) = 1 AND NOT bool_or(matches) OVER (PARTITION BY owner)) ORDER BY owner, place");
    }

    /** The rows with each {@code element} and its {@code place}. For a left join, an empty array gives one row without a place. */
    private String elements(TableFunctionNode call, List<String> kept) {
        Expression argument = call.arguments().get(0);
        boolean isInner = call.type() == JoinType.INNER;
        if (isInner
                && call.input().equals(ValuesNode.ONE_ROW)
                && argument instanceof Call series
                && series.operands().stream().allMatch(Literal.class::isInstance)
                && Kernel.of(series.function())
                        .filter(kernel -> kernel.method().getName().equals("integerSeries"))
                        .isPresent()) {
            // As a table, a series can have any length.
            return "generate_series(" + String.join(", ", map(series.operands(), scalars::print))
                    + ") WITH ORDINALITY AS series(element, place)";
        }
        String arrays = extended(
                call.input(),
                List.of(scalars.print(argument) + " AS items", isInner ? "0" : "row_number() OVER () AS owner"));
        return "("
                + select(
                        concat(
                                kept,
                                List.of(
                                        "unnest(items) AS element",
                                        "unnest(system.main.generate_series(1, len(items))) AS place",
                                        isInner ? "0" : "unnest([0])")),
                        "(" + arrays + ")")
                + ")";
    }

    private String definition(SharedNode.Definition definition) {
        String name = sharedNames.get(definition);
        if (name == null) {
            String query = table(definition.root());
            if (!workingTables(definition.root()).isEmpty()) {
                return query; // it has other rows in each iteration
            }
            name = "shared" + shared.size();
            sharedNames.put(definition, name);
            shared.add(name + " AS MATERIALIZED " + query);
        }
        return name;
    }

    /** Those of the recursions around a tree. */
    private Set<String> workingTables(LogicalNode node) {
        Set<String> names = new HashSet<>();
        node.inputs().forEach(input -> names.addAll(workingTables(input)));
        if (node instanceof WorkingTableNode working) {
            names.add(working.name());
        } else if (node instanceof RecursionNode recursion) {
            names.remove(recursion.name());
        } else if (node instanceof SharedNode reader && !sharedNames.containsKey(reader.definition())) {
            names.addAll(workingTables(reader.definition().root()));
        }
        return names;
    }

    private static String working(String name, List<Column> columns) {
        return "SELECT * FROM r" + name + " AS r(" + names(columns) + ")";
    }

    private String recursion(RecursionNode recursion) {
        if (!(recursion.input() instanceof SetOperationNode union)) {
            throw new UnprintableException("This recursion");
        }
        List<String> terms = zip(
                union.inputs(),
                union.arguments(),
                (input, columns) -> select(renamed(columns, union.columns()), from(input)));
        return "WITH RECURSIVE r" + recursion.name() + " AS ("
                + String.join(recursion.keepsDuplicates() ? " UNION ALL " : " UNION ", terms) + ") "
                + working(recursion.name(), recursion.columns());
    }
}
