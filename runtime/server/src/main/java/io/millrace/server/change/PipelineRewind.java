package io.millrace.server.change;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.change.RefillPlan;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.ResultsInState;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.recovery.RestorePoints;
import io.millrace.engine.recovery.Transition;
import io.millrace.plan.RewindOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.ChangeControl;
import io.millrace.server.decision.Harms;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One rewind of a pipeline: to which point, with which state, and what follows from it. */
public final class PipelineRewind implements RefillPlan.Tables {
    private final VersionChange.Context context;
    private final String pipeline;
    private final PlannedScript script;
    private final Set<String> maintained;
    private final ChangeControl.Rewind request;
    private final List<Destination> destinations;
    private final RestorePoints.Point point;
    private final StateMapping mapping;
    private final List<Transition.Skip> skips = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** Null if everything is computed again from the beginning. */
    private final @Nullable RefillPlan refill;

    /**
     * Changes nothing yet.
     *
     * @param script the version that is to run afterwards
     * @param maintained the names of the tables that it defines by a query
     * @throws MillraceException why the rewind is not possible
     */
    public PipelineRewind(
            VersionChange.Context context,
            String pipeline,
            PlannedScript script,
            Set<String> maintained,
            ChangeControl.Rewind request) {
        this.context = context;
        this.pipeline = pipeline;
        this.script = script;
        this.maintained = maintained;
        this.request = request;
        this.destinations = context.transitions().destinations(script);
        this.point = findPoint();
        StateMapping found = context.runtime()
                .mapStateIn(point.folder(), context.transitions().scriptOf(pipeline, point), script);
        if (found == null) {
            throw refusal("the state of the point does not fit its present SQL", null);
        }
        this.mapping = found;
        Graph graph = found.to().graph();
        if (isBeforePoint() && !graph.sharesTables()) {
            throw tooEarly();
        }
        InputProgress progress = context.transitions().progress(pipeline, point.folder());
        boolean isRecomputed = isBeforePoint()
                || (graph.sharesTables()
                        && !graph.sinks().stream().allMatch(sink -> ResultsInState.hold(graph, sink.table())));
        if (isRecomputed) {
            notes.add("It is computed again from the tables that it reads.");
        }
        this.refill = recomputesTables() || isRecomputed ? null : refill(progress);
        collectSkips(progress);
        List<String> logs = destinations.stream()
                .filter(each -> each.kind() == Destination.Kind.LOG && !maintained.contains(each.table()))
                .map(Destination::table)
                .toList();
        if (!logs.isEmpty() && !request.resends()) {
            notes.add("The rows that were sent to " + String.join(", ", logs) + " stay, and are not sent again.");
        }
    }

    /** The last one at or before the time, or else the oldest. */
    private RestorePoints.Point findPoint() {
        List<RestorePoints.Point> points = context.transitions().points(pipeline);
        if (points.isEmpty()) {
            throw refusal(
                    "it has no retained point",
                    "Points are kept for pipelines that resume from their state, unless '"
                            + RewindOptions.RETENTION.key() + "' is 0.");
        }
        return points.stream()
                .filter(each -> each.millis() <= request.toMillis())
                .reduce((earlier, later) -> later)
                .orElse(points.getFirst());
    }

    private boolean isBeforePoint() {
        return request.toMillis() < point.millis();
    }

    private MillraceException tooEarly() {
        return refusal(
                "its oldest point is of " + Instant.ofEpochMilli(point.millis()),
                "'millrace history " + pipeline + "' lists the points. 'millrace reset " + pipeline
                        + "' starts from the input that is left.");
    }

    /** A table without a key cannot be corrected row by row. */
    private boolean recomputesTables() {
        List<PlannedTable> tables = context.appendOnly().of(script, maintained);
        String names = tables.stream().map(PlannedTable::name).collect(Collectors.joining(", "));
        if (tables.isEmpty()) {
            return false;
        } else if (request.keepsAppended()) {
            notes.add("The rows in " + names
                    + " stay as they are; the rewind corrects only what is appended from now on.");
            return false;
        }
        Harms harms = context.rule().ofRewind(script, tables, request.resends());
        if (!harms.isEmpty()) {
            String obstacle = Objects.requireNonNullElseGet(harms.loss(), harms::describe);
            throw refusal(
                    "the append-only table " + names + " would have to be computed from the beginning, and " + obstacle,
                    "Add --keep-appended to leave its rows as they are.");
        }
        notes.add("All input is read again, because the rows of " + names + " cannot be corrected one by one.");
        return true;
    }

    private RefillPlan refill(InputProgress progress) {
        String loss = context.history().lossSince(script, progress);
        if (loss != null) {
            throw refusal(
                    "the point of " + Instant.ofEpochMilli(point.millis()) + " needs earlier input, and " + loss,
                    "Choose a later time.");
        }
        RefillPlan plan = RefillPlan.forRewind(mapping, this);
        plan.obstacle().ifPresent(obstacle -> {
            throw refusal(obstacle, "Choose a later time, or roll back to the SQL of that time first.");
        });
        if (!plan.startingEmpty().isEmpty()) {
            notes.add("Starting empty at the point: " + String.join(", ", plan.startingEmpty()) + ".");
        }
        return plan;
    }

    private void collectSkips(InputProgress progress) {
        skips.addAll(context.transitions().skipsOf(pipeline, point));
        for (ChangeControl.Skip skip : request.skips()) {
            String split = SourceHistory.split(skip.topic(), skip.partition());
            long end = script.sources().stream()
                    .flatMap(source -> context.history().topicInfos(source).stream())
                    .filter(topic -> topic.name().equals(skip.topic()))
                    .flatMap(topic -> Stream.ofNullable(topic.endOffsets().get(skip.partition())))
                    .findFirst()
                    .orElseThrow(() -> refusal(
                            "it does not read partition " + skip.partition() + " of topic '" + skip.topic() + "'",
                            null));
            if (skip.last() >= end) {
                throw refusal(split + " has no offset " + skip.last() + " yet", "Its next offset is " + end + ".");
            }
            long included = progress.position(split).orElse(0L);
            if (refill != null && skip.first() < included) {
                throw refusal(
                        "the point of " + Instant.ofEpochMilli(point.millis()) + " includes " + split + " up to offset "
                                + (included - 1) + " already",
                        "Choose a time before the first skipped event was read.");
            }
            skips.add(new Transition.Skip(split, skip.first(), skip.last() + 1));
        }
        for (Transition.Skip later : context.project().states().skips(pipeline)) {
            if (!skips.contains(later)) {
                notes.add("Offsets " + later.from() + " to " + (later.to() - 1) + " of " + later.split()
                        + " were skipped after that point, and are read again.");
            }
        }
    }

    private MillraceException refusal(String reason, @Nullable String hint) {
        return new MillraceException(ErrorCode.USAGE, pipeline + " cannot be rewound: " + reason, hint, null);
    }

    @Override
    public RefillPlan.Need need(String table) {
        return destinations.stream().anyMatch(each -> each.table().equals(table) && each.kind() != Destination.Kind.LOG)
                ? RefillPlan.Need.ROWS
                : RefillPlan.Need.NOTHING;
    }

    @Override
    public boolean hasJournal(String table) {
        return context.transitions()
                .hasJournal(pipeline, point.folder(), table, mapping.from().layout(table));
    }

    public long pointMillis() {
        return Math.min(point.millis(), request.toMillis());
    }

    public List<String> notes() {
        return notes;
    }

    /** The tables that are computed from the beginning, with the user's consent that the sinks below them get all rows again. */
    public List<PlannedTable> resentTables() {
        return refill == null && request.resends() ? context.appendOnly().of(script, maintained) : List.of();
    }

    /** No version of the pipeline may be running. */
    public void run() {
        context.project().states().atomically(pipeline, () -> {
            context.transitions().rewind(pipeline, script, point, refill, skips);
            if (request.resends()) {
                context.transitions().restartLogs(pipeline, script, log -> !maintained.contains(log));
            }
        });
    }
}
