package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.plan.type.NamedType.erased;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.ExpandNode;
import io.millrace.optimizer.logical.InsertNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.MatchNode;
import io.millrace.optimizer.logical.OrdinalsNode;
import io.millrace.optimizer.logical.ProcessFunctionNode;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.RecursionNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.SetOperationNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.SortNode;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.optimizer.logical.TimeWindowNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.optimizer.logical.WorkingTableNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.type.NamedType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.RowType;

/** Replaces each {@link NamedType} by its storage type. The evaluator, the connectors and stored plans know only those. */
public final class TypeErasure {
    private TypeErasure() {}

    public static LogicalNode apply(LogicalNode tree) {
        return tree.bottomUp(node -> withStorageColumns(node.rewrite(Scalars::erased)));
    }

    /** Scans, their watermarks and keys, and process functions have the types of Flink's catalog already. */
    private static LogicalNode withStorageColumns(LogicalNode node) {
        if (node instanceof ProjectNode project) {
            return new ProjectNode(
                    project.input(),
                    map(project.assignments(), each -> new Assignment(column(each.column()), each.value())));
        } else if (node instanceof AggregateNode groups) {
            return groups.with(groups.input(), columns(groups.keys()), calls(groups.calls()));
        } else if (node instanceof WindowNode window) {
            return new WindowNode(
                    window.input(),
                    columns(window.partition()),
                    order(window.order()),
                    window.frame(),
                    calls(window.calls()));
        } else if (node instanceof ExpandNode expand) {
            return new ExpandNode(expand.input(), columns(expand.added()), expand.copies());
        } else if (node instanceof ValuesNode values) {
            return new ValuesNode(
                    columns(values.columns()),
                    map(values.rows(), row -> map(row, value -> (Literal) Scalars.erased(value))));
        } else if (node instanceof SetOperationNode set) {
            return new SetOperationNode(
                    set.kind(),
                    set.isAll(),
                    set.inputs(),
                    map(set.arguments(), TypeErasure::columns),
                    columns(set.columns()));
        } else if (node instanceof SharedNode shared) {
            return new SharedNode(shared.definition(), columns(shared.columns()), columns(shared.sources()));
        } else if (node instanceof RecursionNode table) {
            return new RecursionNode(
                    table.input(),
                    table.name(),
                    table.keepsDuplicates(),
                    columns(table.operands()),
                    columns(table.columns()));
        } else if (node instanceof WorkingTableNode table) {
            return new WorkingTableNode(table.name(), columns(table.columns()));
        } else if (node instanceof TableFunctionNode call) {
            return function(call);
        }
        return node instanceof MatchNode match ? match(match) : withStorageOperands(node);
    }

    private static LogicalNode withStorageOperands(LogicalNode node) {
        if (node instanceof InsertNode insert) {
            return new InsertNode(insert.input(), columns(insert.operands()), insert.target());
        } else if (node instanceof OrdinalsNode copies) {
            return new OrdinalsNode(copies.input(), columns(copies.operands()), copies.ordinal());
        } else if (node instanceof SortNode sort) {
            return new SortNode(sort.input(), order(sort.order()));
        } else if (node instanceof TopNNode top) {
            return new TopNNode(
                    top.input(), columns(top.partition()), order(top.order()), top.first(), top.last(), top.number());
        } else if (node instanceof TimeWindowNode windows) {
            return new TimeWindowNode(
                    windows.input(),
                    windows.window(),
                    windows.time(),
                    columns(windows.partition()),
                    windows.bounds(),
                    windows.isGroupWindow());
        } else if (node instanceof ProcessFunctionNode call) {
            return new ProcessFunctionNode(
                    call.inputs(),
                    map(call.arguments(), TypeErasure::columns),
                    call.invocation(),
                    call.columns(),
                    call.resultType());
        }
        return node;
    }

    private static LogicalNode function(TableFunctionNode call) {
        TableFunctionNode.Target target = call.target() instanceof TableFunctionNode.Routine routine
                ? new TableFunctionNode.Routine(routine.function(), erased(routine.resultType()))
                : call.target();
        return new TableFunctionNode(
                call.type(), call.input(), target, call.arguments(), columns(call.results()), call.condition());
    }

    private static LogicalNode match(MatchNode match) {
        MatchNode.Clauses given = match.clauses();
        MatchNode.Clauses clauses = new MatchNode.Clauses(
                given.pattern(),
                expressions(given.definitions()),
                expressions(given.measures()),
                given.after(),
                given.subsets(),
                given.allRows(),
                given.interval());
        return new MatchNode(
                match.input(),
                columns(match.operands()),
                columns(match.partition()),
                order(match.order()),
                clauses,
                columns(match.columns()),
                (RowType) erased(match.resultType()));
    }

    private static Map<String, Expression> expressions(Map<String, Expression> byName) {
        Map<String, Expression> changed = new LinkedHashMap<>(byName);
        changed.replaceAll((name, value) -> Scalars.erased(value));
        return changed;
    }

    private static List<Aggregation> calls(List<Aggregation> calls) {
        return map(calls, call -> call.withResult(column(call.result())));
    }

    private static List<SortKey> order(List<SortKey> keys) {
        return map(keys, key -> new SortKey(column(key.column()), key.isAscending(), key.nullIsLast()));
    }

    private static List<Column> columns(List<Column> columns) {
        return map(columns, TypeErasure::column);
    }

    private static Column column(Column column) {
        return column.withType(erased(column.type()));
    }
}
