package io.millrace.planner.analysis;

import io.millrace.plan.Deduplicate;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.changelog.Recursions;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.QueryText;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlPosition;
import io.millrace.planner.text.SqlWarning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.types.RowKind;

/** The warnings that follow from a plan as the engine runs it: conditions on the time of arrival, events that count twice, and state that grows without bound. */
public final class PlanWarnings {
    private static final String TTL = "set 'table.exec.state.ttl' if old rows may be forgotten.";

    private final Plan plan;
    private final PlanAnalysis analysis;
    private final Map<String, String> settings;
    private final Map<Integer, Optional<String>> endlessSources = new HashMap<>();

    public PlanWarnings(Plan plan, PlanAnalysis analysis, Map<String, String> settings) {
        this.settings = settings;
        this.plan = plan;
        this.analysis = analysis;
    }

    /**
     * @param table {@code catalog.database.name} of the table that the text writes
     * @throws io.millrace.planner.text.SqlError for {@link FrozenClocks}, and for a changelog without a key
     */
    public List<SqlWarning> of(String table, boolean isMaintained, QueryText text) {
        List<SqlWarning> warnings = new ArrayList<>();
        for (PlanNode root : plan.roots()) {
            ObjectIdentifier written =
                    root instanceof Sink sink ? sink.sink().table().identifier() : null;
            if (written == null || !String.join(".", written.toList()).equals(table)) {
                continue;
            }
            for (PlanNode node : plan.upstream(root)) {
                if (isMaintained) {
                    FrozenClocks.refuse(plan, node, written.getObjectName(), text);
                    arrivalConditions(node, written.getObjectName(), text).forEach(warnings::add);
                }
                RepeatedEvents.requireKey(node, text);
                RepeatedEvents.warning(plan, node, settings, text).ifPresent(warnings::add);
                unboundedState(node, text).ifPresent(warnings::add);
            }
        }
        return warnings;
    }

    /** As a value it is meant to be the time of arrival; in a condition it looks like a temporal filter, and is none. */
    private Stream<SqlWarning> arrivalConditions(PlanNode node, String table, QueryText text) {
        return FrozenClocks.conditions(node)
                .flatMap(condition -> ClockConditions.conjuncts(condition).stream())
                .filter(condition -> ClockConditions.calls(condition)
                        .anyMatch(call -> call.calls("PROCTIME") || call.calls("PROCTIME_MATERIALIZE")))
                .map(condition -> new SqlWarning(
                        SqlWarning.Kind.ARRIVAL_TIME,
                        text.find(Set.of("PROCTIME"), FrozenClocks.names(plan, node, condition)),
                        "PROCTIME is the time at which a row arrives, so table '" + table + "' judges each row once",
                        "For rows to enter and leave as time passes, compare with now()."));
    }

    /** @param columns counted through all inputs */
    static List<String> inputNames(Plan plan, PlanNode node, List<Integer> columns) {
        List<String> names = node.inputs().stream()
                .flatMap(input -> plan.node(input.sourceId()).outputType().getFieldNames().stream())
                .toList();
        return columns.stream()
                .filter(column -> column < names.size())
                .map(names::get)
                .toList();
    }

    private Optional<SqlWarning> unboundedState(PlanNode node, QueryText text) {
        if (node instanceof Join) {
            List<String> keys = node instanceof Join join
                    ? inputNames(plan, node, join.join().leftKeys())
                    : List.of();
            return unbounded(
                    node,
                    () -> text.find(Set.of("JOIN", "EXISTS", "IN", "INTERSECT", "EXCEPT"), keys),
                    "This join keeps every row of",
                    new Recursions(plan).isInLoop(node)
                            ? "The state of WITH RECURSIVE has no time to live: read a table with a key instead."
                            : "Use an interval, window, temporal or lookup join, or " + TTL);
        }
        List<Integer> partition = node instanceof Deduplicate deduplicate
                ? deduplicate.uniqueKeys()
                : node instanceof Rank rank && rank.isTop1() ? rank.partition() : List.of();
        if (!partition.isEmpty()) {
            return unbounded(
                    node,
                    () -> text.find(Set.of("ROW_NUMBER"), inputNames(plan, node, partition)),
                    "This deduplication keeps every key of",
                    "Deduplicate within a window, or " + TTL);
        }
        List<Integer> distinct = distinctColumns(node);
        return distinct.isEmpty()
                ? Optional.empty()
                : unbounded(
                        node,
                        () -> text.find(Set.of("DISTINCT", "UNION"), inputNames(plan, node, distinct)),
                        "DISTINCT keeps every distinct value of",
                        "Aggregate within a window, or " + TTL);
    }

    private static List<Integer> distinctColumns(PlanNode node) {
        List<Integer> grouping = List.of();
        List<AggregateCall> calls = List.of();
        if (node instanceof GroupAggregate aggregate) {
            grouping = aggregate.grouping();
            calls = aggregate.aggregateCalls();
        } else if (node instanceof GlobalGroupAggregate aggregate) {
            grouping = aggregate.grouping();
            calls = aggregate.aggregateCalls();
        }
        return calls.isEmpty()
                ? grouping
                : calls.stream()
                        .filter(AggregateCall::distinct)
                        .flatMap(call -> call.arguments().stream())
                        .toList();
    }

    private Optional<SqlWarning> unbounded(PlanNode node, Supplier<SqlPosition> place, String keeps, String hint) {
        return IntStream.range(0, node.inputs().size())
                .filter(input -> node.state().stream().noneMatch(s -> s.index() == input && s.ttlMillis() > 0))
                .mapToObj(input ->
                        endlessSource(plan.node(node.inputs().get(input).sourceId())))
                .flatMap(Optional::stream)
                .findFirst()
                .map(source -> new SqlWarning(
                        SqlWarning.Kind.UNBOUNDED_STATE,
                        place.get(),
                        keeps + " table '" + source + "', so its state grows "
                                + (node.inputs().size() > 1 ? "without bound" : "for as long as new ones appear"),
                        hint));
    }

    /** A source whose rows pile up in a node's result: it has no end, and they are neither replaced by key, aggregated nor expired. */
    private Optional<String> endlessSource(PlanNode node) {
        Optional<String> source = endlessSources.get(node.id());
        if (source != null) {
            return source;
        }
        if (node instanceof TableSourceScan scan) {
            boolean isEndless = analysis.rowKinds(scan).equals(Set.of(RowKind.INSERT)) && !analysis.isBounded(scan);
            source = Optional.ofNullable(scan.source().table().identifier())
                    .filter(identifier -> isEndless)
                    .map(ObjectIdentifier::getObjectName);
        } else if (node instanceof GroupAggregate
                || node instanceof GlobalGroupAggregate
                || node instanceof Rank
                || node instanceof Deduplicate
                || (node instanceof TemporalFilter filter && filter.lasts() != null)) {
            source = Optional.empty();
        } else {
            source = node.inputs().stream()
                    .limit(node instanceof TemporalJoin ? 1 : Long.MAX_VALUE)
                    .flatMap(input -> endlessSource(plan.node(input.sourceId())).stream())
                    .findFirst();
        }
        endlessSources.put(node.id(), source);
        return source;
    }

    /** Warns about the columns of a served table that are hidden although they are not part of its key. */
    public static List<SqlWarning> ofColumns(PlannedTable table, QueryText text) {
        return table.columns().stream()
                .map(PlannedTable.Column::name)
                .filter(name ->
                        MaintainedTables.isHidden(name) && !table.primaryKey().contains(name))
                .map(name -> new SqlWarning(
                        SqlWarning.Kind.HIDDEN_COLUMN,
                        text.find(Set.of(SqlDialect.FLINK.quoted(name).toUpperCase(Locale.ROOT)), List.of()),
                        "Column '" + name + "' of table '" + table.name()
                                + "' starts with $, so HTTP, the SQL port and the page do not show it",
                        "Give it another name with AS."))
                .toList();
    }
}
