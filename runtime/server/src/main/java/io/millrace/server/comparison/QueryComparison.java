package io.millrace.server.comparison;

import static io.millrace.server.comparison.ProjectChecks.failure;

import io.millrace.app.pipeline.Recomputation;
import io.millrace.app.pipeline.Repeatability;
import io.millrace.app.pipeline.SinkComparison;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.app.verify.TableCheck.Finding;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.engine.align.Read;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.engine.run.Alignment;
import io.millrace.kafka.ServedFormat;
import io.millrace.plan.type.Type;
import io.millrace.plan.type.TypeText;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.VerifyControl;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableMoment;
import io.millrace.server.change.VersionChange;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.server.running.ProjectReads;
import io.millrace.verify.RowPace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares a served table, or the sink of a job, with its query, planned afresh and computed from scratch up to the same point. */
final class QueryComparison {
    /** The pipelines behind the table take no further input while they wait for a point. */
    private static final Duration POINT_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration ROWS_TIMEOUT = Duration.ofSeconds(30);
    private static final int ATTEMPTS = 20;

    /** A job has a new point only at each checkpoint. */
    private static final int ATTEMPTS_IN_JOB = 120;

    private static final long RETRY_MILLIS = 250;

    private final ProjectPipelineFactory factory;
    private final RemotePipelines elsewhere;
    private final VersionChange.Context context;
    private final TableTraits traits;
    private final String pipeline;
    private final PlannedScript script;
    private final PlannedTable table;

    /** @param input what the rows include; null for all */
    private record Point(TableMoment rows, @Nullable InputProgress input) {}

    QueryComparison(
            ProjectPipelineFactory factory,
            RemotePipelines elsewhere,
            String pipeline,
            PlannedScript script,
            PlannedTable table) {
        this.factory = factory;
        this.elsewhere = elsewhere;
        this.context = factory.changeContext();
        this.traits = context.runtime().traits();
        this.pipeline = pipeline;
        this.script = script;
        this.table = table;
    }

    /** @param hasFinished whether all input of the pipeline has ended */
    Finding compare(boolean hasFinished, RowPace pace) throws Exception {
        PlannedScript fresh = factory.outdated().freshPlan(pipeline, script).orElse(null);
        if (fresh == null) {
            return Finding.unverifiable(
                    "the SQL of the version that runs cannot be planned again; see 'millrace status'");
        } else if (!tableNames(script.sources()).containsAll(tableNames(fresh.sources()))) {
            return Finding.unverifiable("a fresh plan of its query reads other tables");
        } else if (context.runtime().functionJars().mismatch(pipeline, script) != null) {
            return Finding.unverifiable("the jar of one of its functions has changed since it started");
        }
        Repeatability query =
                Repeatability.of(fresh, table.name(), context.runtime().userClasses());
        if (query.externalCall() != null) {
            return Finding.unverifiable(query.externalCall());
        }
        Recomputation recomputation =
                new Recomputation(context.runtime(), context.project().states(), pipeline, fresh, table.name());
        Set<String> names = recomputation.sources();
        List<PlannedTable> sources = script.sources().stream()
                .filter(source -> names.contains(source.name()))
                .toList();
        String loss = loss(sources);
        if (loss != null) {
            return Finding.unverifiable(loss);
        }
        Finding found = table.isServed()
                ? compareServed(recomputation, sources, hasFinished, pace)
                : compareSink(recomputation, sources, query.mayShareKeys(), pace);
        loss = loss(sources); // events may have expired meanwhile
        return loss != null
                ? Finding.unverifiable(loss)
                : new Finding(
                        found.rows(),
                        query.doubt() != null ? query.doubt() : found.doubt(),
                        VerifyControl.Method.FRESH_PLAN,
                        recomputation.lateRows());
    }

    private Finding compareServed(
            Recomputation recomputation, List<PlannedTable> sources, boolean hasFinished, RowPace pace)
            throws IOException, InterruptedException {
        ServedTable served = factory.servedTables().find(table.name()).orElseThrow(() -> failure("it is not served"));
        Point point = hasFinished ? finalPoint(served) : point(served, Set.copyOf(tableNames(sources)));
        List<String> key =
                table.primaryKey().stream().anyMatch(ServedFormat::isHidden) ? List.of() : table.primaryKey();
        try (ViewRows rows = new ViewRows(table.name(), columns(false), Set.copyOf(columns(true)), key)) {
            for (StoredRow row : point.rows().rows()) {
                pace.count(1);
                rows.found(row.json());
            }
            recomputation.run(point.input(), alignment(), pace, rows::expect);
            return new Finding(rows.result(), doubt(sources, key));
        }
    }

    private Finding compareSink(
            Recomputation recomputation, List<PlannedTable> sources, boolean mayShareKeys, RowPace pace)
            throws Exception {
        SinkComparison sink =
                new SinkComparison(context.runtime(), context.project().states(), pipeline, script, table);
        try (JobPoints points = JobPoints.watch(elsewhere, pipeline, Set.copyOf(tableNames(sources)))) {
            SinkComparison.Result result =
                    sink.compare(recomputation, points::finish, alignment(), Set.copyOf(columns(true)), pace);
            String doubt = result.doubt() != null ? result.doubt() : doubt(sources, table.primaryKey());
            if (mayShareKeys) {
                doubt = "several rows of its query can have the same primary key, so the order of events can decide";
            } else if (hasOtherWriter()) {
                doubt = "another pipeline writes it too";
            }
            return new Finding(result.rows(), doubt != null ? doubt : points.doubt(table.name()));
        }
    }

    private boolean hasOtherWriter() {
        return factory.graph().shownVersions().entrySet().stream()
                .anyMatch(other -> !other.getKey().equals(pipeline)
                        && other.getValue().sinks().contains(table));
    }

    private @Nullable Alignment alignment() {
        return factory.graph().alignment(pipeline, script, factory.plans().readByName(pipeline));
    }

    private static List<String> tableNames(List<PlannedTable> tables) {
        return tables.stream().map(PlannedTable::name).toList();
    }

    private @Nullable String loss(List<PlannedTable> sources) {
        for (PlannedTable source : sources) {
            String loss = factory.inputLoss(source, pipeline, script);
            if (loss != null) {
                return "its input is not stored in full: " + loss;
            }
        }
        return null;
    }

    private List<String> columns(boolean onlyFloating) {
        return table.columns().stream()
                .filter(column -> column.kind() == PlannedTable.Kind.PHYSICAL && !ServedFormat.isHidden(column.name()))
                .filter(column -> !onlyFloating
                        || Type.of(TypeText.parse(column.type())).kind().isFloat())
                .map(PlannedTable.Column::name)
                .toList();
    }

    /** Why the table may differ from a query that depends on its input alone; null if it may not. */
    private @Nullable String doubt(List<PlannedTable> sources, List<String> key) {
        String outside = sources.stream()
                .filter(source -> !traits.isInKafka(source) || traits.isBounded(source))
                .map(PlannedTable::name)
                .collect(Collectors.joining(", "));
        if (!outside.isEmpty()) {
            return "the rows of " + outside + " may have changed since the pipeline read them";
        } else if (table.options().containsKey(ServedOptions.RETENTION.key())) {
            return "its rows expire";
        } else if (table.isServed() && !factory.plans().maintainedBy(pipeline).contains(table.name())) {
            return "it is written by INSERT, so its rows can depend on the order of events and on earlier versions";
        }
        return key.isEmpty() && !table.primaryKey().isEmpty() && !columns(true).isEmpty()
                ? "it has no key, and floating-point results may differ in their last digits"
                : null;
    }

    private Point finalPoint(ServedTable served) {
        if (!factory.servedTables().awaitCurrent(ROWS_TIMEOUT)) {
            throw failure("it has not loaded its rows");
        }
        return new Point(served.moment(), null);
    }

    private Point point(ServedTable served, Set<String> sources) throws IOException, InterruptedException {
        boolean isInJob = factory.plans().hosted().containsKey(pipeline);
        for (int attempt = 0; attempt < (isInJob ? ATTEMPTS_IN_JOB : ATTEMPTS); attempt++) {
            Point point = isInJob ? tryPointOfJob(served, sources) : tryPoint(served);
            if (point != null) {
                return point;
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
        throw failure("it cannot be read at one point of its sources, because a pipeline is behind or does not run");
    }

    private @Nullable Point tryPointOfJob(ServedTable served, Set<String> sources) throws InterruptedException {
        RemotePipelines.Published job = elsewhere.published(pipeline);
        DeliveredPoint point = job == null
                ? null
                : DeliveredPoint.of(job, pipeline, served.descriptor().topic(), sources);
        if (point == null) {
            return null;
        }
        CompletableFuture<TableMoment> moment = served.momentAt(ProjectReads.byPartition(point.ends()));
        try {
            return new Point(moment.get(ROWS_TIMEOUT.toSeconds(), TimeUnit.SECONDS), point.input());
        } catch (ExecutionException e) {
            return null; // the rows of the next checkpoint have arrived before its status
        } catch (TimeoutException e) {
            throw failure("it has not loaded its rows");
        } finally {
            moment.cancel(false);
        }
    }

    private @Nullable Point tryPoint(ServedTable served) throws IOException, InterruptedException {
        String topic = served.descriptor().topic();
        Read read = factory.graph().timeline().read(Set.of(topic));
        AtomicReference<@Nullable CompletableFuture<TableMoment>> pending = new AtomicReference<>();
        try {
            boolean isAtPoint = read.awaitPoint(
                    (any, ends) -> pending.set(served.momentAt(ProjectReads.byPartition(ends))), POINT_TIMEOUT);
            CompletableFuture<TableMoment> moment = pending.get();
            Path folder = context.project().states().folderOf(pipeline).orElse(null);
            if (!isAtPoint || moment == null || folder == null) {
                return null;
            }
            TableMoment rows = moment.get(ROWS_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            InputProgress recorded = StoredProgress.read(folder);
            long epoch = read.epoch();
            return recorded.epoch() <= epoch && epoch <= recorded.last().epoch()
                    ? new Point(rows, recorded.through(epoch))
                    : null; // a snapshot has just replaced the records of that epoch
        } catch (ExecutionException | TimeoutException e) {
            return null;
        } finally {
            CompletableFuture<TableMoment> moment = pending.get();
            if (moment != null) {
                moment.cancel(false);
            }
        }
    }
}
