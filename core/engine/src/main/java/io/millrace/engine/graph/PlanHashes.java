package io.millrace.engine.graph;

import io.millrace.dataflow.Connectors;
import io.millrace.plan.Calc;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.Exchange;
import io.millrace.plan.GlobalWindowAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.LocalWindowAggregate;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.Union;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.Ability;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.TableColumn;
import io.millrace.plan.spec.WindowSpec;
import io.millrace.plan.spec.WindowingStrategy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/**
 * Hashes what each node of a plan computes, from its sources on. The set of rows and each column have separate hashes, so a column that is
 * added to a source or a projection changes nothing for the nodes that do not get it.
 */
final class PlanHashes {
    private static final String UNREAD = "unread";

    private final Plan plan;
    private final ColumnUse columnUse;
    private final Map<String, String> settings;
    private final String userCode;
    private final boolean isExact;
    private final boolean hasFiringOptions;
    private final CanonicalText byPosition;
    private final Map<Integer, Result> results = new HashMap<>();

    /** By scan or lookup join, see {@link io.millrace.dataflow.Source#location}. */
    private final Map<Integer, String> locations;

    /** By the same nodes: the names that count in place of those in the plan. */
    private final Map<Integer, Map<String, String>> renamedColumns = new HashMap<>();

    /** By the hash of a cast that only adds digits to an exact number: that of the number. */
    private final Map<String, String> unwidened = new HashMap<>();

    /** @param own what the node's operators compute */
    private record Result(String own, String rows, List<String> columns, List<String> calls) {
        Result(String own, String rows, List<String> columns) {
            this(own, rows, columns, List.of());
        }
    }

    /** @param isExact false to ignore filters and watermarks */
    PlanHashes(
            Plan plan,
            Map<Integer, String> locations,
            List<SourceRenaming> renamings,
            ColumnUse columnUse,
            Map<String, String> settings,
            String userCode,
            boolean isExact) {
        this.locations = new HashMap<>(locations);
        locations.forEach((node, location) -> {
            for (SourceRenaming renaming : renamings) {
                if (renaming.from().equals(location)) {
                    this.locations.put(node, renaming.to());
                    renamedColumns.put(node, renaming.columns());
                }
            }
        });
        this.plan = plan;
        this.columnUse = columnUse;
        this.hasFiringOptions = hasFiringOptions(settings);
        this.settings = OptionMeaning.ofSettings(settings);
        this.userCode = userCode;
        this.isExact = isExact;
        this.byPosition = new CanonicalText(userCode, String::valueOf);
        for (PlanNode node : plan.nodes()) {
            List<Result> inputs = node.inputs().stream()
                    .map(input -> result(input.sourceId()))
                    .toList();
            results.put(node.id(), compute(node, inputs));
        }
    }

    /** Which tables the nodes of a plan read, where options do not say it. */
    static Map<Integer, String> locations(Plan plan, Graph graph, Connectors connectors) {
        Map<Integer, String> locations = new HashMap<>();
        for (GraphNode.SourceNode node : graph.sources()) {
            locations.put(node.planNodeId(), node.source().location());
        }
        for (PlanNode node : plan.nodes()) {
            if (node instanceof LookupJoin join) {
                locations.put(join.id(), ConnectorLookups.location(join, connectors));
            }
        }
        return locations;
    }

    /** @param planNode the one that the graph node belongs to */
    Fingerprint.Hashes of(GraphNode node, PlanNode planNode) {
        Result result = result(planNode.id());
        if (node instanceof GraphNode.SourceNode && planNode instanceof TableSourceScan scan) {
            return new Fingerprint.Hashes(hash("source", source(scan)), List.of());
        } else if (node.name().equals(SharedPlan.CHANGES)) {
            // Which rows it sees depends on the columns that it needs.
            return new Fingerprint.Hashes(
                    hash(
                            node.name(),
                            result.own(),
                            result.columns().stream()
                                    .filter(column -> !column.equals(UNREAD))
                                    .toList()),
                    List.of());
        } else if (node instanceof GraphNode.SinkNode table && planNode instanceof Sink sink) {
            return new Fingerprint.Hashes(
                    isExact ? hash(table.table(), sink.sink(), result.own()) : hash("sink", table.table()), List.of());
        }
        return new Fingerprint.Hashes(hash(node.name(), result.own()), result.calls());
    }

    /** See {@link Fingerprint#rows}. */
    String rowsOf(GraphNode node) {
        return node instanceof GraphNode.SinkNode ? result(node.planNodeId()).own() : "";
    }

    private Result result(int id) {
        return Objects.requireNonNull(results.get(id));
    }

    private Result compute(PlanNode node, List<Result> inputs) {
        if (node instanceof TableSourceScan scan) {
            return ofScan(scan);
        } else if (node instanceof Calc calc) {
            return ofCalc(calc, inputs.get(0));
        } else if (node instanceof GroupAggregate aggregate) {
            return ofAggregate(aggregate, inputs.get(0));
        } else if (node instanceof WindowAggregate aggregate) {
            return ofWindows(aggregate, inputs.get(0));
        } else if (node instanceof GroupWindowAggregate aggregate
                && !hasFiringOptions
                && !hasFiringOptions(node.configuration())) {
            return ofWindows(aggregate.toWindowAggregate(), inputs.get(0));
        } else if (node instanceof GlobalWindowAggregate global
                && before(global) instanceof LocalWindowAggregate local) {
            WindowAggregate both = new WindowAggregate(
                    global.header(),
                    local.grouping(),
                    local.aggregateCalls(),
                    local.windowing(),
                    global.properties(),
                    local.needRetraction());
            return ofWindows(both, result(local.inputs().get(0).sourceId()));
        } else if (node instanceof Exchange exchange && exchange.distribution() instanceof Distribution.Hash by) {
            Result input = inputs.get(0);
            return passedOn(hash("exchange", input.rows(), select(input, by.keys())), input);
        } else if (node instanceof Exchange exchange) {
            return passedOn(hash(exchange.distribution(), inputs.get(0).rows()), inputs.get(0));
        } else if (node instanceof WatermarkAssigner assigner) {
            Result input = inputs.get(0);
            String watermark = isExact ? text(assigner.watermark(), input.columns()::get) : "";
            return passedOn(hash(input.rows(), input.columns().get(assigner.rowtimeFieldIndex()), watermark), input);
        } else if (node instanceof MiniBatchAssigner
                || node instanceof DropUpdateBefore
                || (node instanceof Union && inputs.size() == 1)) {
            return passedOn(inputs.get(0).rows(), inputs.get(0));
        } else if (node instanceof Union) {
            String rows = hash("union", inputs.stream().map(Result::rows).toList());
            return new Result(
                    rows,
                    rows,
                    columns(
                            node,
                            column -> hash(inputs.stream()
                                    .map(input -> input.columns().get(column))
                                    .toList())));
        }
        // What runs before a sink depends on its key, but not on where its rows go.
        String own = hash(
                node instanceof Sink sink
                        ? List.of(byPosition.ofComponents(sink, Set.of("sink")), keyColumns(sink))
                        : node,
                locations.get(node.id()),
                inputs.isEmpty() ? settings : null, // all other nodes have them from their inputs
                inputs.stream().map(Result::rows).toList(),
                inputs.stream().map(Result::columns).toList());
        return new Result(own, own, columns(node, column -> hash(own, column)));
    }

    /** Windows that fire early or late keep the rows that they have emitted, so their state cannot take other calls. */
    private static boolean hasFiringOptions(Map<String, String> options) {
        return options.keySet().stream().anyMatch(key -> key.startsWith("table.exec.emit."));
    }

    /** The node that feeds another one, not counting exchanges. */
    private PlanNode before(PlanNode node) {
        PlanNode input = plan.node(node.inputs().get(0).sourceId());
        return input instanceof Exchange ? before(input) : input;
    }

    private static List<Integer> keyColumns(Sink sink) {
        var table = Tables.definition(sink.sink().table());
        return table.primaryKey().stream()
                .map(table.physicalType()::getFieldIndex)
                .toList();
    }

    private static Result passedOn(String rows, Result input) {
        return new Result(rows, rows, input.columns());
    }

    private List<Object> source(TableSourceScan scan) {
        Map<String, String> options = definition(scan).options();
        return List.of(
                locations.getOrDefault(scan.id(), ""),
                isExact ? OptionMeaning.ofSource(options) : OptionMeaning.ofLog(options));
    }

    private static CatalogTable.Definition definition(TableSourceScan scan) {
        return Objects.requireNonNull(scan.source().table().definition());
    }

    private Result ofScan(TableSourceScan scan) {
        CatalogTable.Definition table = definition(scan);
        Map<String, String> renamed = renamedColumns.getOrDefault(scan.id(), Map.of());
        List<String> key = table.primaryKey().stream()
                .map(name -> renamed.getOrDefault(name, name))
                .toList();
        String log = hash(source(scan), key, settings, isReadByName(table) ? null : table.columns());
        List<RowType.RowField> fields = scan.outputType().getFields();
        List<String> names = scan.outputType().getFieldNames().stream()
                .map(name -> renamed.getOrDefault(name, name))
                .toList();
        List<Object> abilities = new ArrayList<>();
        for (Ability ability : scan.source().abilities()) {
            if (ability instanceof Ability.WatermarkPushDown pushed) {
                abilities.add(isExact ? text(pushed.watermark(), names::get) : "");
                abilities.add(text(pushed.rowtime(), names::get));
            } else if (ability instanceof Ability.FilterPushDown filter) {
                if (isExact && !filter.predicates().isEmpty() && !isCheckedAgain(scan, filter)) {
                    abilities.addAll(List.of(filter, table.columns()));
                }
            } else if (!(ability instanceof Ability.ProjectPushDown || ability instanceof Ability.ReadingMetadata)) {
                abilities.add(ability);
            }
        }
        ColumnUse.Needed needed = columnUse.neededWithPushedDown(scan);
        String rows = hash(log, abilities);
        return new Result(rows, rows, columns(scan, column -> {
            RowType.RowField field = fields.get(column);
            return needed.get(column)
                    ? hash(
                            log,
                            names.get(column),
                            field.getType(),
                            metadata(table, field),
                            needed.fields().get(column))
                    : UNREAD;
        }));
    }

    /** Whether the only reader of a scan applies a filter too, so that pushing it down changes no row. */
    private boolean isCheckedAgain(TableSourceScan scan, Ability.FilterPushDown filter) {
        List<Plan.Edge> readers = plan.readers(scan);
        Expression condition = readers.size() == 1 && plan.node(readers.get(0).target()) instanceof Calc calc
                ? calc.condition()
                : null;
        List<Ability> abilities = scan.source().abilities();
        if (condition == null
                || !abilities.get(0).equals(filter)
                || !definition(scan).watermarks().isEmpty()) {
            return false;
        }
        List<String> stored =
                Tables.definition(scan.source().table()).physicalType().getFieldNames();
        List<String> checked = CanonicalCalls.conjuncts(condition).stream()
                .map(test -> text(test, scan.outputType().getFieldNames()::get))
                .toList();
        return filter.predicates().stream()
                .flatMap(test -> CanonicalCalls.conjuncts(test).stream())
                .allMatch(test ->
                        checked.contains(text(test, column -> column < stored.size() ? stored.get(column) : "")));
    }

    /** Otherwise the value of a column may depend on the columns beside it, as in CSV. */
    private static boolean isReadByName(CatalogTable.Definition table) {
        return table.options().entrySet().stream()
                .filter(option ->
                        option.getKey().equals("format") || option.getKey().endsWith(".format"))
                .allMatch(option ->
                        option.getValue().endsWith("json") || option.getValue().endsWith("-confluent"));
    }

    private static List<TableColumn> metadata(CatalogTable.Definition table, RowType.RowField field) {
        return table.columns().stream()
                .filter(column -> column instanceof TableColumn.Metadata
                        && field.getName().endsWith(column.name()))
                .toList();
    }

    private Result ofCalc(Calc calc, Result input) {
        String rows = calc.condition() == null || !isExact
                ? input.rows()
                : hash(
                        input.rows(),
                        new CanonicalCalls(new CanonicalText(userCode, input.columns()::get))
                                .condition(calc.condition()));
        List<String> columns = calc.projection().stream()
                .map(CanonicalCalls::withoutIdleCasts)
                .map(expression -> column(expression, input))
                .toList();
        for (int i = 0; i < columns.size(); i++) {
            Expression number = CanonicalCalls.withoutWidening(calc.projection().get(i));
            if (!number.equals(CanonicalCalls.withoutIdleCasts(calc.projection().get(i)))) {
                unwidened.put(columns.get(i), column(number, input));
            }
        }
        return new Result(hash(rows, columns), rows, columns);
    }

    private String column(Expression value, Result input) {
        return value instanceof InputReference reference
                ? input.columns().get(reference.index())
                : hash(text(value, input.columns()::get));
    }

    /** Whether it emits rows before updates changes its output, not its state. */
    private Result ofAggregate(GroupAggregate aggregate, Result input) {
        List<String> keys = select(input, aggregate.grouping());
        String groups = hash("groups", input.rows(), keys, aggregate.needRetraction(), aggregate.state());
        return ofCalls(groups, keys, aggregate.aggregateCalls(), aggregate.needRetractions(), input);
    }

    /** Which properties of its windows it emits changes its output, not its state. */
    private Result ofWindows(WindowAggregate aggregate, Result input) {
        WindowingStrategy windowing = aggregate.windowing();
        int time = timeColumn(windowing);
        List<String> keys = select(input, aggregate.grouping());
        String windows = hash(
                "windows",
                input.rows(),
                keys,
                byPosition.ofComponents(
                        (Record) windowing,
                        Set.of("window", "timeAttributeIndex", "windowStart", "windowEnd", "sliceEnd")),
                windowing.window() instanceof WindowSpec.Session session
                        ? List.of(session.gapMillis(), select(input, session.partitionKeys()))
                        : windowing.window(),
                time < 0 ? null : input.columns().get(time),
                aggregate.needRetraction(),
                OptionMeaning.ofNode(aggregate.configuration()),
                aggregate.state());
        List<AggregateCall> calls = aggregate.aggregateCalls();
        Result result =
                ofCalls(windows, keys, calls, Collections.nCopies(calls.size(), aggregate.needRetraction()), input);
        Stream<String> properties = aggregate.properties().stream().map(property -> hash(windows, property.kind()));
        return new Result(
                windows,
                windows,
                Stream.concat(result.columns().stream(), properties).toList(),
                result.calls());
    }

    /** The column that decides the window of a row; negative if the clock does. */
    private static int timeColumn(WindowingStrategy windowing) {
        if (windowing instanceof WindowingStrategy.TimeAttribute attribute) {
            return attribute.timeAttributeIndex();
        }
        return windowing instanceof WindowingStrategy.WindowAttached attached
                ? attached.windowEnd()
                : ((WindowingStrategy.SliceAttached) windowing).sliceEnd();
    }

    private Result ofCalls(
            String groups, List<String> keys, List<AggregateCall> calls, List<Boolean> retractions, Result input) {
        List<String> single = IntStream.range(0, calls.size())
                .mapToObj(i -> ofAccumulator(calls.get(i), retractions.get(i), input))
                .toList();
        // DISTINCT calls share their sets of values, whose layout also depends on the filters of other calls.
        boolean hasFilters = calls.stream().anyMatch(call -> call.distinct() && call.hasFilter());
        List<String> sharing = IntStream.range(0, calls.size())
                .filter(i -> hasFilters || calls.get(i).distinct())
                .mapToObj(single::get)
                .toList();
        List<String> hashes = IntStream.range(0, calls.size())
                .mapToObj(i -> calls.get(i).distinct() ? hash(single.get(i), sharing) : single.get(i))
                .toList();
        Stream<String> values = IntStream.range(0, calls.size())
                .mapToObj(i -> hash(single.get(i), calls.get(i).type().copy(true)));
        List<String> columns = Stream.concat(keys.stream(), values)
                .map(column -> hash(groups, column))
                .toList();
        return new Result(groups, groups, columns, hashes);
    }

    /** An exact sum is kept with all its digits, so its state can be converted to that of another type with the same scale. */
    private String ofAccumulator(AggregateCall call, boolean retracts, Result input) {
        boolean isExactSum = call.isBuiltIn("SUM", "$SUM0")
                && !call.distinct()
                && call.type().is(LogicalTypeFamily.EXACT_NUMERIC);
        return hash(
                byPosition.ofComponents(call, Set.of("name", "arguments", "filterArgument", "type")),
                isExactSum
                        ? LogicalTypeChecks.getScale(call.type())
                        : call.type().copy(true),
                select(input, call.arguments()).stream()
                        .map(column -> isExactSum ? unwidened.getOrDefault(column, column) : column)
                        .toList(),
                call.hasFilter() ? input.columns().get(call.filterArgument()) : null,
                retracts);
    }

    private static List<String> select(Result input, List<Integer> columns) {
        return columns.stream().map(input.columns()::get).toList();
    }

    private static List<String> columns(PlanNode node, IntFunction<String> hash) {
        return IntStream.range(0, node.outputType().getFieldCount())
                .mapToObj(hash)
                .toList();
    }

    private String text(@Nullable Expression expression, IntFunction<String> columns) {
        return new CanonicalText(userCode, columns).of(expression);
    }

    private String hash(@Nullable Object... parts) {
        return DigestUtils.sha256Hex(byPosition.of(Arrays.asList(parts)));
    }
}
