package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.without;
import static io.millrace.optimizer.logical.Scalars.references;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.TimeWindowNode;
import io.millrace.plan.GlobalWindowAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.LocalWindowAggregate;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.WindowTableFunction;
import io.millrace.plan.spec.WindowProperty;
import io.millrace.plan.spec.WindowSpec;
import io.millrace.plan.spec.WindowingStrategy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.table.api.config.TableConfigOptions;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.TimestampKind;
import org.apache.flink.util.TimeUtils;

/** Assigns rows to time windows, and aggregates by them. Such an aggregate emits each group once, when its window has ended. */
final class TimeWindows {
    private final Lowering lowering;

    TimeWindows(Lowering lowering) {
        this.lowering = lowering;
    }

    RowStream assign(TimeWindowNode node) {
        RowStream input = input(node);
        WindowingStrategy windowing = windowing(node, input, node.time());
        Map<Integer, StreamTraits.WindowColumn> bounds = bounds(node, windowing);
        return create(
                        "stream-exec-window-table-function",
                        concat(input.columns(), typed(node.bounds().all(), bounds)),
                        windowing)
                .edge(new Draft.Edge(
                        input.operator(),
                        node.dependsOnOtherRows() ? Drafts.exchange(input, node.partition()) : null,
                        Encoding.RETRACTIONS,
                        false))
                .build(
                        input.traits().retracting(Keys.NONE).withWindows(bounds),
                        header -> new WindowTableFunction(header, windowing));
    }

    private RowStream input(TimeWindowNode node) {
        RowStream input = lowering.lower(node.input(), Goal.APPEND_ONLY);
        input.requireTime(node.time(), PlanningException.Clause.TIME_WINDOW, "a window");
        return input;
    }

    private Drafts.Builder create(String type, List<Column> columns, WindowingStrategy windowing) {
        return lowering.drafts
                .create(type, columns)
                .keeping(TableConfigOptions.LOCAL_TIME_ZONE)
                .describe("window", describe(windowing.window()));
    }

    static String describe(WindowSpec window) {
        if (window instanceof WindowSpec.Tumbling it) {
            return "TUMBLE(" + length("size", it.sizeMillis()) + offset(it.offsetMillis()) + ")";
        } else if (window instanceof WindowSpec.Hopping it) {
            return "HOP(" + length("size", it.sizeMillis()) + length(", slide", it.slideMillis())
                    + offset(it.offsetMillis()) + ")";
        } else if (window instanceof WindowSpec.Cumulative it) {
            return "CUMULATE(" + length("max_size", it.maxSizeMillis()) + length(", step", it.stepMillis())
                    + offset(it.offsetMillis()) + ")";
        }
        return "SESSION(" + length("gap", ((WindowSpec.Session) window).gapMillis()) + ")";
    }

    private static String offset(long millis) {
        return millis == 0 ? "" : length(", offset", millis);
    }

    private static String length(String name, long millis) {
        return name + "=[" + TimeUtils.formatWithHighestUnit(Duration.ofMillis(millis)) + "]";
    }

    private static WindowingStrategy.TimeAttribute windowing(TimeWindowNode node, RowStream input, Column time) {
        WindowSpec window = node.window() instanceof WindowSpec.Session session
                ? new WindowSpec.Session(session.gapMillis(), input.positions(node.partition()))
                : node.window();
        boolean isRowtime = input.timeKind(time) == TimestampKind.ROWTIME;
        return new WindowingStrategy.TimeAttribute(
                window,
                input.column(time.id()).type(),
                isRowtime,
                isRowtime || !node.isGroupWindow() ? input.position(time) : -1);
    }

    private static Map<Integer, StreamTraits.WindowColumn> bounds(TimeWindowNode node, WindowingStrategy windowing) {
        StreamTraits.WindowColumn start = new StreamTraits.WindowColumn(
                WindowProperty.Kind.WINDOW_START,
                windowing.window(),
                windowing.timeAttributeType().copy(true),
                windowing.isRowtime());
        return Map.of(
                node.bounds().start().id(),
                start,
                node.bounds().end().id(),
                start.as(WindowProperty.Kind.WINDOW_END),
                node.bounds().time().id(),
                start.as(windowing.isRowtime() ? WindowProperty.Kind.ROWTIME : WindowProperty.Kind.PROCTIME));
    }

    private static List<Column> typed(List<Column> columns, Map<Integer, StreamTraits.WindowColumn> bounds) {
        return map(columns, column -> {
            StreamTraits.WindowColumn bound = requireNonNull(bounds.get(column.id()));
            boolean isTime =
                    bound.kind() == WindowProperty.Kind.ROWTIME || bound.kind() == WindowProperty.Kind.PROCTIME;
            return isTime
                    ? column.withType(TimeAttributes.as(TimeAttributes.kind(bound.timeType()), column.type()))
                    : column;
        });
    }

    /** Empty unless the aggregate groups by windows that it can close. */
    Optional<RowStream> aggregate(AggregateNode node) {
        if (node.input() instanceof TimeWindowNode windows && assignsItself(node, windows)) {
            Assignment time = lowering.context.assign(
                    windows.time().name(), windows.time().reference());
            AggregateInput input = AggregateInput.of(
                    lowering,
                    input(windows),
                    without(node.keys(), windows.bounds().all()),
                    node.calls(),
                    List.of(time));
            WindowingStrategy windowing = windowing(windows, input.rows(), time.column());
            return Optional.of(aggregate(node, input, windowing, bounds(windows, windowing), windows.isGroupWindow()));
        }
        RowStream rows = lowering.lower(node.input(), Goal.APPEND_ONLY);
        return rows.windowIn(node.keys())
                .filter(found -> found.isRowtime() && !(found.window() instanceof WindowSpec.Session))
                .map(found -> {
                    Map<Integer, StreamTraits.WindowColumn> bounds =
                            rows.traits().windows();
                    List<Column> ends = map(List.of(found.windowStart(), found.windowEnd()), rows.columns()::get);
                    AggregateInput input = AggregateInput.of(
                            lowering,
                            rows,
                            matching(node.keys(), key -> !bounds.containsKey(key.id())),
                            node.calls(),
                            Assignment.identities(ends));
                    return aggregate(node, input, input.rows().windowIn(ends).orElseThrow(), bounds, false);
                });
    }

    private static boolean assignsItself(AggregateNode node, TimeWindowNode windows) {
        List<Column> bounds = windows.bounds().all();
        return windows.isGroupedBy(node.keys())
                && Collections.disjoint(references(node.expressions()), Column.ids(bounds))
                && (windows.isGroupWindow()
                        || !windows.dependsOnOtherRows()
                        || Column.ids(windows.partition()).equals(Column.ids(without(node.keys(), bounds))));
    }

    private RowStream aggregate(
            AggregateNode node,
            AggregateInput input,
            WindowingStrategy windowing,
            Map<Integer, StreamTraits.WindowColumn> bounds,
            boolean isGroupWindow) {
        List<Column> emitted = typed(without(node.keys(), input.keys()), bounds);
        List<WindowProperty> properties =
                map(emitted, column -> requireNonNull(bounds.get(column.id())).kind()).stream()
                        .map(kind -> new WindowProperty(kind.name().toLowerCase(Locale.ROOT), kind))
                        .toList();
        List<Column> columns = concat(concat(input.keys(), input.results()), emitted);
        boolean changes = !input.rows().traits().isInsertOnly();
        if (isGroupWindow) {
            Map<String, String> settings = lowering.context.settings().toMap();
            boolean firesAgain = Stream.of("early", "late")
                    .anyMatch(when -> Boolean.parseBoolean(settings.get("table.exec.emit." + when + "-fire.enabled")));
            Keys keys = new Keys(map(emitted, bound -> Column.ids(append(input.keys(), bound))));
            return input.describe(create("stream-exec-group-window-aggregate", columns, windowing))
                    .readingByKey(input.rows(), input.keys())
                    .emitting(ChangelogMode.all())
                    .build(
                            StreamTraits.of(firesAgain, firesAgain && changes, Encoding.UPSERTS, keys),
                            header -> new GroupWindowAggregate(
                                    header,
                                    input.grouping(),
                                    input.calls(),
                                    (WindowingStrategy.TimeAttribute) windowing,
                                    properties,
                                    changes));
        }
        List<Column> key = concat(
                input.keys(), matching(emitted, column -> TimeAttributes.kind(column.type()) == TimestampKind.REGULAR));
        StreamTraits traits = StreamTraits.INSERTS
                .withKeys(Keys.single(key))
                .withWindows(bounds)
                .projected(Assignment.identities(columns));
        if (!windowing.isRowtime()
                || windowing.window() instanceof WindowSpec.Session
                || !input.allowsTwoPhases(lowering.context.settings())) {
            return input.describe(create("stream-exec-window-aggregate", columns, windowing))
                    .readingByKey(input.rows(), input.keys())
                    .build(
                            traits,
                            header -> new WindowAggregate(
                                    header, input.grouping(), input.calls(), windowing, properties, changes));
        }
        List<Column> accumulators =
                input.partialColumns(lowering.context, windowing.window() instanceof WindowSpec.Hopping);
        RowStream partial = input.describe(create(
                        "stream-exec-local-window-aggregate",
                        append(accumulators, lowering.context.column("$slice_end", new BigIntType())),
                        windowing))
                .reading(input.rows())
                .build(
                        StreamTraits.INSERTS,
                        header -> new LocalWindowAggregate(header, input.grouping(), input.calls(), windowing, false));
        WindowingStrategy merged = windowing instanceof WindowingStrategy.TimeAttribute
                ? new WindowingStrategy.SliceAttached(
                        windowing.window(), windowing.timeAttributeType(), true, accumulators.size())
                : new WindowingStrategy.WindowAttached(
                        windowing.window(), windowing.timeAttributeType(), true, -1, accumulators.size());
        return input.describe(create("stream-exec-global-window-aggregate", columns, windowing))
                .readingByKey(partial, input.keys())
                .build(
                        traits,
                        header -> new GlobalWindowAggregate(
                                header,
                                input.grouping(),
                                input.calls(),
                                merged,
                                properties,
                                input.rows().operator().prototype.outputType(),
                                false));
    }
}
