package io.millrace.server.comparison;

import io.millrace.app.pipeline.Serving;
import io.millrace.app.verify.PortableQuery;
import io.millrace.app.verify.TableCheck.Finding;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.engine.align.Timeline;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.VerifyControl;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.server.running.ProjectReads;
import io.millrace.sql.MomentQueries;
import io.millrace.sql.text.SqlFailure;
import io.millrace.verify.Differences;
import io.millrace.verify.RowPace;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares a materialized view with DuckDB's answer to its query, over the stored rows of its inputs at the same point. */
final class DuckDbComparison {
    private static final Logger LOG = LoggerFactory.getLogger(DuckDbComparison.class);
    private static final int ATTEMPTS = 5;
    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(6);

    private final ProjectPipelineFactory factory;
    private final MomentQueries duckDb;
    private final String pipeline;
    private final PlannedScript script;
    private final PlannedTable view;

    DuckDbComparison(
            ProjectPipelineFactory factory,
            MomentQueries duckDb,
            String pipeline,
            PlannedScript script,
            PlannedTable view) {
        this.factory = factory;
        this.duckDb = duckDb;
        this.pipeline = pipeline;
        this.script = script;
        this.view = view;
    }

    /** Null if DuckDB cannot tell which rows the view should have. */
    @Nullable
    Finding compare(RowPace pace) throws InterruptedException {
        Map<String, ServedTable> byTopic = new HashMap<>();
        for (PlannedTable table :
                Stream.concat(Stream.of(view), script.sources().stream()).toList()) {
            ServedTable served = factory.servedTables().find(table.name()).orElse(null);
            if (served == null || !isStoredAsDeclared(table, served.descriptor())) {
                return null;
            }
            byTopic.put(served.descriptor().topic(), served);
        }
        String query = factory.plans()
                .sourceOf(pipeline, script)
                .flatMap(source -> PortableQuery.of(source, script, view))
                .orElse(null);
        if (query == null || leavesInputOut()) {
            return null;
        }
        Map<String, TableMoment> moments = atOnePoint(byTopic);
        try {
            return moments.size() < byTopic.size()
                    ? null
                    : new Finding(match(query, moments, pace), null, VerifyControl.Method.DUCKDB);
        } catch (SqlFailure e) {
            LOG.info("DuckDB cannot verify {}, so it is planned again: {}", view.name(), e.getMessage());
            return null;
        }
    }

    /** A declaration that someone wrote may read a part of a table, or other types. */
    private boolean isStoredAsDeclared(PlannedTable table, TableDescriptor stored) {
        if (!table.isServed() || table.options().containsKey(ServedOptions.RETENTION.key())) {
            return false;
        }
        TableDescriptor declared = Serving.descriptor(table);
        return declared.topic().equals(stored.topic())
                && declared.columns().equals(stored.columns())
                && declared.primaryKey().equals(stored.primaryKey())
                && table.options().keySet().stream().noneMatch(option -> option.startsWith("scan."))
                && (table.isSink() || !stored.appendOnly() || factory.inputLoss(table, pipeline, script) == null);
    }

    /** Whether the user has asked to skip events, or to let state expire. */
    private boolean leavesInputOut() {
        ClassLoader classes = script.classLoader(factory.plans().runtime().userClasses());
        return !factory.project().states().skips(pipeline).isEmpty()
                || script.compiled().plan(classes).nodes().stream()
                        .flatMap(node -> node.state().stream())
                        .anyMatch(state -> state.ttlMillis() > 0);
    }

    /** By name. A table whose writer has no points is missing. */
    private Map<String, TableMoment> atOnePoint(Map<String, ServedTable> byTopic) throws InterruptedException {
        Timeline timeline = factory.graph().timeline();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            // DuckDB refuses a table that is being loaded, which is no reason to use the weaker method.
            if (!byTopic.values().stream().allMatch(table -> table.awaitSettled(LOAD_TIMEOUT))) {
                continue;
            }
            Map<String, TableMoment> moments = ProjectReads.atOnePoint(timeline.read(byTopic.keySet()), byTopic);
            if (moments != null && byTopic.keySet().stream().noneMatch(timeline::isBetweenPoints)) {
                return moments;
            }
        }
        throw ProjectChecks.failure(
                "it cannot be read at one point with its inputs, because a pipeline is behind or does not run");
    }

    /** Both sides pass through DuckDB, so that equal values have the same text. */
    private Differences match(String query, Map<String, TableMoment> moments, RowPace pace)
            throws InterruptedException {
        TableDescriptor table = Serving.descriptor(view);
        List<String> columns = table.columns().stream().map(TableColumn::name).toList();
        try (ViewRows rows = new ViewRows(view.name(), columns, Set.of(), table.visibleKey())) {
            duckDb.run(query, moments, columns, rows::expect);
            duckDb.run(PortableQuery.allRowsOf(view.name()), moments, columns, rows::found);
            pace.count(moments.values().stream().mapToLong(TableMoment::size).sum());
            return rows.result();
        }
    }
}
