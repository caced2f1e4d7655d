package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.InsertNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.LookupJoinNode;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.UpsertNode;
import io.millrace.optimizer.logical.WatermarkNode;
import io.millrace.plan.Calc;
import io.millrace.plan.Sink;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.Union;
import io.millrace.plan.spec.Columns;
import io.millrace.plan.spec.Distribution;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.config.OptimizerConfigOptions;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.types.logical.TimestampKind;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Fits the changes of a query to those that its table takes. */
final class Sinks {
    private final Lowering lowering;
    private final Lowering keepingKeys;
    private final ReadableConfig settings;

    /** @param keepingKeys see {@link Lowering#keepsKeysOfRankedRows} */
    Sinks(Lowering lowering, Lowering keepingKeys) {
        this.keepingKeys = keepingKeys;
        this.lowering = lowering;
        this.settings = lowering.context.settings();
    }

    /** How a query's rows reach its table. */
    private record Delivery(
            Encoding encoding,
            ChangelogMode changes,
            boolean materializes,
            boolean folds,
            @Nullable List<Integer> inputKey) {}

    /** Inserts that deliver to one table in the same way share a sink. */
    List<Draft> of(List<InsertNode> inserts) {
        boolean shares = settings.get(OptimizerConfigOptions.TABLE_OPTIMIZER_REUSE_SINK_ENABLED);
        List<RowStream> inputs = map(inserts, this::input);
        List<Delivery> deliveries = zip(inserts, inputs, this::delivery);
        Map<List<Object>, List<Integer>> groups = new LinkedHashMap<>();
        for (int i = 0; i < inserts.size(); i++) {
            InsertNode.Target target = inserts.get(i).target();
            List<Object> identity = List.of(
                    target.table(),
                    String.valueOf(target.onConflict()),
                    deliveries.get(i),
                    map(inputs.get(i).columns(), inputs.get(i)::timeKind),
                    shares ? 0 : i);
            groups.computeIfAbsent(identity, key -> new ArrayList<>()).add(i);
        }
        return map(groups.values(), group -> {
            Delivery delivery = deliveries.get(group.get(0));
            return sink(
                            inserts.get(group.get(0)).target(),
                            merged(map(group, inputs::get), delivery.encoding),
                            delivery)
                    .operator();
        });
    }

    private RowStream merged(List<RowStream> inputs, Encoding encoding) {
        if (inputs.size() == 1) {
            return inputs.get(0);
        }
        List<Column> columns = map(inputs.get(0).columns(), Column::nullable);
        Drafts.Builder union =
                lowering.drafts.create("stream-exec-union", columns).describe("union", Drafts.names(columns));
        inputs.forEach(input -> union.edge(new Draft.Edge(input.operator(), null, encoding, false)));
        return union.build(inputs.get(0).traits(), header -> new Union(header));
    }

    private Delivery delivery(InsertNode node, RowStream input) {
        InsertNode.Target target = node.target();
        StreamTraits traits = input.traits();
        ChangelogMode accepted = accepted(target, traits);
        boolean upserts = !accepted.containsOnly(RowKind.INSERT) && !accepted.contains(RowKind.UPDATE_BEFORE);
        checkConflictClause(node, upserts);
        Set<Integer> key = Column.ids(map(target.key(), input.columns()::get));
        boolean isInOrder = traits.upsertKeys().areIn(key);
        boolean materializes = !key.isEmpty()
                && switch (settings.get(ExecutionConfigOptions.TABLE_EXEC_SINK_UPSERT_MATERIALIZE)) {
                    case NONE -> false;
                    case FORCE -> !accepted.contains(RowKind.UPDATE_BEFORE);
                    case AUTO -> upserts && !isInOrder && needsHistory(node, traits);
                };
        Encoding least = accepted.keyOnlyDeletes() && !materializes ? Encoding.KEYED_DELETES : Encoding.UPSERTS;
        Encoding encoding = upserts && (key.isEmpty() || (isInOrder && traits.keeps(key)))
                ? least.atLeast(traits.cheapest())
                : Encoding.RETRACTIONS;
        List<Integer> inputKey = traits.upsertKeys().sets().stream()
                .filter(each -> !each.isEmpty())
                .map(input::keyPositions)
                .min(Comparator.<List<Integer>>comparingInt(List::size)
                        .thenComparing(Columns::toArray, Arrays::compare))
                .orElse(null);
        return new Delivery(
                encoding, traits.mode(encoding), materializes, materializes && !isInOrder && canFold(node), inputKey);
    }

    /** See {@link SinkMarker#FOLDS_BY_KEY}. */
    private boolean canFold(InsertNode node) {
        InsertNode.Target target = node.target();
        return target.isMaintained()
                && settings.get(ExecutionConfigOptions.TABLE_EXEC_SINK_UPSERT_MATERIALIZE)
                        == ExecutionConfigOptions.UpsertMaterialize.AUTO
                && (target.onConflict() == null || target.onConflict().equals("DEDUPLICATE"))
                && settings.get(ExecutionConfigOptions.IDLE_STATE_RETENTION).isZero()
                && Keys.of(node.input()).areIn(Column.ids(map(target.key(), node.operands()::get)))
                && isExact(node.input(), new HashSet<>());
    }

    /** Whether its keys do not rest on a declaration alone, and each retraction repeats its row. */
    private boolean isExact(LogicalNode node, Set<Object> visited) {
        if (!node.expressions().stream().allMatch(lowering.context.effects()::isImmutable)) {
            return false;
        } else if (node instanceof UpsertNode) {
            return true;
        } else if (node instanceof ScanNode scan) {
            return scan.primaryKey().isEmpty() && scan.source().changes().containsOnly(RowKind.INSERT);
        } else if (node instanceof SharedNode shared) {
            return !visited.add(shared.definition())
                    || isExact(shared.definition().root(), visited);
        }
        boolean keepsExactness = node instanceof ProjectNode
                || node instanceof FilterNode
                || node instanceof WatermarkNode
                || (node instanceof AggregateNode aggregate && aggregate.ttlMillis() == null)
                || (node instanceof JoinNode join && join.ttlMillis().isEmpty());
        return keepsExactness && node.inputs().stream().allMatch(input -> isExact(input, visited));
    }

    private RowStream sink(InsertNode.Target target, RowStream input, Delivery delivery) {
        Drafts.Builder sink = lowering.drafts
                .create("stream-exec-sink", input.columns())
                .reusable(false)
                .marked(SinkMarker.FINAL_PLAN.key())
                .edge(new Draft.Edge(
                        input.operator(),
                        target.shuffleKey().isEmpty() ? null : new Distribution.Hash(target.shuffleKey()),
                        delivery.encoding,
                        false))
                .keeping(
                        ExecutionConfigOptions.TABLE_EXEC_SINK_NOT_NULL_ENFORCER,
                        ExecutionConfigOptions.TABLE_EXEC_SINK_TYPE_LENGTH_ENFORCER,
                        ExecutionConfigOptions.TABLE_EXEC_SINK_UPSERT_MATERIALIZE,
                        ExecutionConfigOptions.TABLE_EXEC_SINK_KEYED_SHUFFLE,
                        ExecutionConfigOptions.TABLE_EXEC_SINK_ROWTIME_INSERTER)
                .describe("table", target.table().table().displayName())
                .describe("fields", target.names());
        if (delivery.materializes) {
            sink.state("sinkMaterializeState", null).describe("upsertMaterialize", true);
        }
        if (delivery.folds) {
            sink.marked(SinkMarker.FOLDS_BY_KEY.key());
        }

        return sink.build(
                StreamTraits.INSERTS,
                header -> new Sink(
                        header,
                        target.table(),
                        delivery.changes,
                        delivery.materializes,
                        null,
                        delivery.inputKey,
                        target.onConflict()));
    }

    /** Ranks are updated in place unless the table's key needs otherwise. A maintained table without a key is about to choose one. */
    private RowStream input(InsertNode node) {
        RowStream rows = input(node, lowering);
        List<Integer> key = node.target().key();
        boolean fits = key.isEmpty()
                ? !node.target().isMaintained()
                : rows.traits().upsertKeys().areIn(Column.ids(map(key, rows.columns()::get)));
        return fits || rows.traits().isInsertOnly() ? rows : input(node, keepingKeys);
    }

    private static RowStream input(InsertNode node, Lowering lowering) {
        InsertNode.Target target = node.target();
        RowStream rows = Stream.of(
                        target.isMaintained() ? ClockFilters.goalOf(node.input(), lowering) : Goal.PLAIN,
                        Goal.APPEND_ONLY)
                .map(goal -> lowering.lower(node.input(), goal))
                .filter(each -> takes(target, each.traits()))
                .findFirst()
                .orElseThrow(() -> unwantedChanges(target, lowering.lower(node.input(), Goal.PLAIN)));
        RowStream named = lowering.calcs.select(
                rows,
                node.operands(),
                zip(target.names(), node.operands(), (name, column) -> lowering.context.column(name, column.type())));
        // A table has one event time. The last is that of the window, if there is one.
        List<Column> times = matching(named.columns(), column -> named.timeKind(column) == TimestampKind.ROWTIME);
        return lowering.calcs.ordinary(named, column -> times.isEmpty() || !column.equals(times.get(times.size() - 1)));
    }

    private static PlanningException unwantedChanges(InsertNode.Target target, RowStream rows) {
        StreamTraits traits = rows.traits();
        String kinds = !traits.updates() ? "delete" : traits.deletes() ? "update and delete" : "update";
        return new PlanningException(
                PlanningException.Clause.INSERT,
                "Table '" + target.name() + "' does not accept " + kinds + " changes, but the query produces them in "
                        + origin(rows.operator()).prototype.description(),
                "Write to a table that keeps one row per key (PRIMARY KEY and 'connector' = 'upsert-kafka' or 'served'), or aggregate in windows, whose rows are final.");
    }

    /** The last operator that does more than pass changes on. */
    private static Draft origin(Draft operator) {
        return operator.prototype instanceof Calc
                ? origin(operator.inputs.get(0).from())
                : operator;
    }

    private static ChangelogMode accepted(InsertNode.Target target, StreamTraits traits) {
        return target.accepted().apply(traits.deletes() ? ChangelogMode.all() : traits.mode(Encoding.RETRACTIONS));
    }

    private static boolean takes(InsertNode.Target target, StreamTraits traits) {
        ChangelogMode accepted = accepted(target, traits);
        return (!traits.updates() || accepted.contains(RowKind.UPDATE_AFTER))
                && (!traits.deletes() || accepted.contains(RowKind.DELETE));
    }

    /** Whether the sink must keep the rows of each key, because they conflict or their changes overtake each other. */
    private boolean needsHistory(InsertNode node, StreamTraits traits) {
        InsertNode.Target target = node.target();
        boolean isUnique = Keys.of(node.input()).areIn(Column.ids(map(target.key(), node.operands()::get)));
        if (!isUnique
                && target.onConflict() == null
                && settings.get(ExecutionConfigOptions.TABLE_EXEC_SINK_REQUIRE_ON_CONFLICT)) {
            throw new PlanningException(
                    PlanningException.Clause.INSERT,
                    "The key of table '" + target.name() + "' ("
                            + String.join(", ", map(target.key(), target.names()::get))
                            + ") may be the same in several rows of the query, which would overwrite each other",
                    target.isMaintained()
                            ? "Remove the PRIMARY KEY: the table then gets a key that is unique."
                            : "Add all columns that identify a row to the key, such as those of GROUP BY, or specify at the end of the INSERT which row is kept: ON CONFLICT DO DEDUPLICATE (the last), DO NOTHING (the first) or DO ERROR.");
        }
        return !traits.isInsertOnly()
                || !("DEDUPLICATE".equals(target.onConflict()) || (isUnique && target.onConflict() == null));
    }

    private static void checkConflictClause(InsertNode node, boolean upserts) {
        String action = node.target().onConflict();
        if (action != null && !upserts) {
            throw new PlanningException(
                    PlanningException.Clause.INSERT,
                    "ON CONFLICT needs a table that is written by its key, and '"
                            + node.target().name() + "' is not",
                    "Remove the clause.");
        } else if (action != null && !action.equals("DEDUPLICATE")) {
            LogicalPlan plan = new LogicalPlan(List.of(node));
            append(map(plan.readers().keySet(), SharedNode.Definition::root), node)
                    .forEach(tree -> requireWatermarks(tree, action));
        }
    }

    private static void requireWatermarks(LogicalNode node, String action) {
        if (node instanceof ScanNode scan
                && scan.source().definition().watermarks().isEmpty()) {
            throw new PlanningException(
                    PlanningException.Clause.INSERT,
                    "ON CONFLICT DO " + action + " needs a watermark in table '"
                            + scan.source().table().displayName() + "'",
                    "Declare a WATERMARK, or write DO DEDUPLICATE.");
        }
        (node instanceof LookupJoinNode join ? List.of(join.left()) : node.inputs())
                .forEach(input -> requireWatermarks(input, action));
    }
}
