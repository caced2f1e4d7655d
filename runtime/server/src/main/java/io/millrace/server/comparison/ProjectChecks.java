package io.millrace.server.comparison;

import io.millrace.app.foreign.ImportedViews;
import io.millrace.app.pipeline.SinkComparison;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.app.verify.TableCheck;
import io.millrace.app.verify.TableCheck.Finding;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.VerifyControl.Kind;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.MomentQueries;
import io.millrace.verify.Differences;
import io.millrace.verify.RowPace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists what {@code millrace verify} compares in a project: the CDC tables that its pipelines read, and every table that they write. */
public final class ProjectChecks {
    private final ProjectPipelineFactory factory;
    private final TableTraits traits;
    private final Supplier<List<PipelineStatus>> statuses;
    private final RemotePipelines elsewhere;

    public ProjectChecks(
            ProjectPipelineFactory factory, Supplier<List<PipelineStatus>> statuses, RemotePipelines elsewhere) {
        this.factory = factory;
        this.traits = factory.changeContext().runtime().traits();
        this.statuses = statuses;
        this.elsewhere = elsewhere;
    }

    /** CDC tables come first, so that the others are compared after their repair; a view follows its inputs. It connects to nothing. */
    public List<TableCheck> list(MomentQueries duckDb) {
        Map<String, PlannedScript> shown = factory.graph().shownVersions();
        ImportedViews imported =
                new ImportedViews(factory.plans().catalog(), factory.plans().runtime());
        List<TableCheck> checks = new ArrayList<>();
        Set<PlannedTable> copies = new HashSet<>();
        for (PipelineStatus status : statuses.get()) {
            String pipeline = status.name();
            PlannedScript script = shown.get(pipeline);
            if (script == null || (elsewhere.has(pipeline) && !isHosted(pipeline))) {
                checks.add(ofAbsent(pipeline));
                continue;
            }
            for (PlannedTable source : script.sources()) {
                if (traits.copiesDatabase(source) && copies.add(source)) {
                    checks.add(ofCopy(source));
                }
            }
            for (PlannedTable sink : script.sinks()) {
                if (!traits.discardsRows(sink)) {
                    checks.add(ofWritten(pipeline, script, sink, duckDb, imported));
                }
            }
        }
        checks.sort(Comparator.comparing(TableCheck::kind)
                .thenComparingInt(check -> check.inputs().size())
                .thenComparing(TableCheck::table));
        return checks;
    }

    private boolean isHosted(String pipeline) {
        return factory.plans().hosted().containsKey(pipeline);
    }

    private TableCheck ofAbsent(String pipeline) {
        TableCheck.Comparison none = pace -> {
            if (elsewhere.has(pipeline)) {
                return Finding.unverifiable("it runs on a cluster");
            }
            throw failure("it has not started");
        };
        return new TableCheck(pipeline, Kind.PIPELINE, none, "", null, Set.of());
    }

    private TableCheck ofCopy(PlannedTable table) {
        String broker = factory.project().bootstrapServers();
        return new TableCheck(
                table.name(),
                Kind.CDC,
                pace -> finding(
                        traits.comparison(table, broker).compare(pace),
                        "its startup mode reads only the existing rows, or only the changes"),
                "To copy it again, run: millrace verify --repair " + table.name(),
                () -> traits.comparison(table, broker).repair(),
                Set.of());
    }

    private TableCheck ofWritten(
            String pipeline, PlannedScript script, PlannedTable table, MomentQueries duckDb, ImportedViews imported) {
        Set<String> upstream = new TreeSet<>();
        Set<String> inputs = new TreeSet<>();
        addInputs(script, upstream, inputs);
        inputs.remove(table.name());
        TableCheck.Comparison comparison = pace -> {
            if (!table.isServed() && !traits.canReadBack(table)) {
                return Finding.unverifiable(
                        table.primaryKey().isEmpty()
                                ? "it has no primary key, so no record is kept of its rows"
                                : "its connector does not read rows back");
            }
            PipelineStatus status = requireSteady(pipeline, script);

            ImportedViewComparison database = factory.servedTables()
                    .find(table.name())
                    .filter(any -> table.isServed())
                    .map(served -> new ImportedViewComparison(factory, served))
                    .orElse(null);
            Finding found = database == null ? null : database.compare(imported, pace);
            if (found != null) {
                var unused = requireSteady(pipeline, script);
                return found;
            }
            found = table.isServed()
                    ? compareView(status, script, table, duckDb, pace)
                    : compareSink(pipeline, script, table, pace);
            if (database != null && database.databaseTable().isPresent()) {
                found = unlessIncomplete(found, pipeline, upstream);
            }
            long lateRows = requireSteady(pipeline, script).nodes().stream()
                    .mapToLong(PipelineStatus.Node::lateRows)
                    .sum();
            String faulty = upstream.stream()
                    .filter(each -> factory.fault(each) != null)
                    .collect(Collectors.joining(", "));
            Differences rows = found.rows();
            return rows != null && rows.count() == 0 && !faulty.isEmpty()
                    ? Finding.unverifiable("it is computed from " + faulty + ", whose plan can give wrong rows")
                    : found.withLateRows(lateRows);
        };
        return table.isServed()
                ? new TableCheck(
                        table.name(),
                        Kind.VIEW,
                        comparison,
                        "To compute it again, run: millrace reset " + pipeline
                                + ". If it differs again, that is a bug in Millrace.",
                        null,
                        inputs)
                : new TableCheck(
                        table.name(),
                        Kind.SINK,
                        comparison,
                        (isHosted(pipeline)
                                        ? "To compute the whole job and write all rows again, run: millrace reset "
                                        : "To write all rows again, run: millrace reset --resend ")
                                + pipeline + ". Delete extra rows in the database.",
                        null,
                        inputs);
    }

    /** A view that is computed again lacks the same rows of its database. */
    private Finding unlessIncomplete(Finding found, String pipeline, Set<String> upstream) {
        Differences rows = found.rows();
        String incomplete = statuses.get().stream()
                .filter(status -> status.name().equals(pipeline) || upstream.contains(status.name()))
                .filter(status -> status.nodes().stream().anyMatch(node -> node.leftOutRows() > 0))
                .map(PipelineStatus::name)
                .collect(Collectors.joining(", "));
        return rows == null || rows.count() > 0 || incomplete.isEmpty()
                ? found
                : Finding.unverifiable("a failure leaves rows out of it; see the dead letters of " + incomplete);
    }

    /** Adds the tables that a script reads, directly or not, and the pipelines that write them. */
    private void addInputs(PlannedScript script, Set<String> pipelines, Set<String> tables) {
        Map<String, PlannedScript> shown = factory.graph().shownVersions();
        script.sources().forEach(source -> tables.add(source.name()));
        factory.graph().writersFor(script).forEach((writer, newest) -> {
            if (pipelines.add(writer)) {
                addInputs(shown.getOrDefault(writer, newest), pipelines, tables);
            }
        });
    }

    private Finding compareView(
            PipelineStatus status, PlannedScript script, PlannedTable view, MomentQueries duckDb, RowPace pace)
            throws Exception {
        // DuckDB would not leave out the rows that an error does.
        boolean isWhole = status.nodes().stream().allMatch(node -> node.leftOutRows() == 0);
        Finding found =
                isWhole ? new DuckDbComparison(factory, duckDb, status.name(), script, view).compare(pace) : null;
        return found != null
                ? found
                : new QueryComparison(factory, elsewhere, status.name(), script, view)
                        .compare(status.state() == PipelineStatus.State.FINISHED, pace);
    }

    private Finding compareSink(String pipeline, PlannedScript script, PlannedTable table, RowPace pace)
            throws Exception {
        if (isHosted(pipeline)) {
            return new QueryComparison(factory, elsewhere, pipeline, script, table).compare(false, pace);
        }
        factory.starts().awaitSnapshot(pipeline); // which records that the last epoch has arrived
        SinkComparison sink = new SinkComparison(
                factory.changeContext().runtime(), factory.project().states(), pipeline, script, table);
        SinkComparison.Result result = sink.compare(pace);
        if (result == null) {
            return Finding.unverifiable("no journal has all the rows that were delivered to it");
        }
        return new Finding(result.rows(), result.doubt());
    }

    private static Finding finding(@Nullable Differences rows, String otherwise) {
        return rows == null ? Finding.unverifiable(otherwise) : new Finding(rows, null);
    }

    private PipelineStatus requireSteady(String pipeline, PlannedScript script) {
        PipelineStatus status = statuses.get().stream()
                .filter(each -> each.name().equals(pipeline))
                .findFirst()
                .orElse(null);
        if (status == null || !factory.shows(pipeline, script)) {
            throw failure("pipeline " + pipeline + " was changed during the verification");
        } else if (status.state() != PipelineStatus.State.RUNNING && status.state() != PipelineStatus.State.FINISHED) {
            throw failure("pipeline " + pipeline + " is not running");
        } else if (status.isCatchingUp() && status.state() == PipelineStatus.State.RUNNING) {
            throw failure("pipeline " + pipeline + " is catching up");
        }
        return status;
    }

    static MillraceException failure(String reason) {
        return new MillraceException(ErrorCode.UNAVAILABLE, reason);
    }
}
