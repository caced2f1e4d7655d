package io.millrace.app.graft;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;

import io.millrace.plan.NodeHeader;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.SinkTable;
import io.millrace.plan.spec.TableColumn;
import io.millrace.planner.result.MaintainedTables;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * A sink of a stored plan, and the one that this release plans for the same SQL. The two planners may have given a materialized view other
 * keys, hidden columns and nullability.
 *
 * @param rows those of {@code replanned}
 */
record StoredSink(Sink stored, Sink replanned, Relation rows) {
    static int visibleColumns(Sink sink) {
        CatalogTable.Definition table = table(sink);
        return sink.outputType().getFieldCount()
                - matching(table.primaryKey(), MaintainedTables::isHidden).size();
    }

    static String name(Sink sink) {
        return sink.sink().table().displayName();
    }

    private static CatalogTable.Definition table(Sink sink) {
        return Nodes.definition(sink.sink().table());
    }

    static List<Integer> key(Sink sink) {
        return map(table(sink).primaryKey(), map(table(sink).columns(), TableColumn::name)::indexOf);
    }

    private static List<LogicalType> types(Sink sink) {
        return map(table(sink).columns(), TableColumn::type);
    }

    /** Whether a fresh sink differs from the replanned one only in names and options. */
    boolean isLike(Sink fresh, Relation freshRows) {
        return essence(fresh, freshRows).equals(essence(replanned, rows))
                && freshRows.work().containsAll(rows.work());
    }

    private static String essence(Sink sink, Relation rows) {
        return Terms.text(Arrays.asList(
                rows.rows(),
                rows.columns(),
                types(sink),
                key(sink),
                table(sink).options().get("connector"),
                sink.inputChangelogMode(),
                sink.requireUpsertMaterialize(),
                sink.conflictBehavior(),
                sink.sink().abilities()));
    }

    /** Whether both planners give the table the same columns and key. */
    boolean hasSameLayout() {
        return key(stored).equals(key(replanned)) && types(stored).equals(types(replanned));
    }

    /** The stored sink with the names and options of a fresh one that {@link #isLike} it. */
    Sink as(Sink fresh) {
        CatalogTable.Definition old = table(stored);
        CatalogTable.Definition now = table(fresh);
        List<TableColumn> columns = hasSameLayout()
                ? now.columns()
                : map(
                        range(old.columns().size()),
                        i -> i < visibleColumns(fresh)
                                ? new TableColumn.Physical(
                                        now.columns().get(i).name(),
                                        old.columns().get(i).type())
                                : old.columns().get(i));
        Map<String, String> options = new TreeMap<>(now.options());
        if (columns.equals(old.columns())) { // options that a planner derives from the key
            old.options().keySet().stream()
                    .filter(key -> !table(replanned).options().containsKey(key))
                    .forEach(key -> options.putIfAbsent(key, old.options().get(key)));
        }
        CatalogTable table = new CatalogTable(
                fresh.sink().table().identifier(),
                new CatalogTable.Definition(
                        columns,
                        now.watermarks(),
                        map(key(stored), i -> columns.get(i).name()),
                        now.indexes(),
                        now.partitionKeys(),
                        now.bucketing(),
                        options,
                        now.comment()));
        PlanNode renamed = Nodes.with(
                stored, SinkTable.class, sink -> new SinkTable(table, sink.abilities(), sink.targetColumns()));
        return (Sink) Nodes.with(
                renamed,
                NodeHeader.class,
                header -> new NodeHeader(
                        fresh.id(),
                        header.type(),
                        header.version(),
                        header.outputType(),
                        fresh.description(),
                        header.inputs(),
                        header.configuration(),
                        header.state()));
    }
}
