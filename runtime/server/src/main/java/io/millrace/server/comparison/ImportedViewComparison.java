package io.millrace.server.comparison;

import io.millrace.app.foreign.ImportedViews;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Repeatability;
import io.millrace.app.verify.TableCheck.Finding;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.align.Read;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.VerifyControl;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.server.running.ProjectReads;
import io.millrace.verify.RowPace;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares an imported view with its database's answer to the same query, at one point of the database's log. */
final class ImportedViewComparison {
    private static final Logger LOG = LoggerFactory.getLogger(ImportedViewComparison.class);
    private static final int ATTEMPTS = 10;

    /** All views of the database wait meanwhile. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(3);

    private final ProjectPipelineFactory factory;
    private final PipelineRuntime runtime;
    private final ServedTable view;

    /** The running versions of its pipeline and of all that it depends on, by name. */
    private final Map<String, PlannedScript> layers;

    private @Nullable TableMoment moment;

    ImportedViewComparison(ProjectPipelineFactory factory, ServedTable view) {
        this.factory = factory;
        this.runtime = factory.plans().runtime();
        this.view = view;
        this.layers = new TreeMap<>(factory.graph().shownVersions());
        layers.keySet()
                .retainAll(factory.graph()
                        .timeline()
                        .pipelinesBehind(view.descriptor().topic()));
    }

    /** One of the CDC tables that it is computed from. */
    Optional<PlannedTable> databaseTable() {
        return layers.values().stream()
                .flatMap(script -> script.sources().stream())
                .filter(runtime.traits()::copiesDatabase)
                .findFirst();
    }

    /** Null if the database cannot tell which rows the view should have. */
    @Nullable
    Finding compare(ImportedViews imported, RowPace pace) throws InterruptedException {
        TableDescriptor table = view.descriptor();
        ComparableRows forms = new ComparableRows(table);
        PlannedTable source = databaseTable().orElse(null);
        // The stream would have to pause until a job's next checkpoint.
        boolean canCompare = source != null
                && forms.knowsAllTypes()
                && layers.entrySet().stream()
                        .allMatch(layer -> !factory.plans().hosted().containsKey(layer.getKey())
                                && factory.plans()
                                        .sourceOf(layer.getKey(), layer.getValue())
                                        .isPresent());
        String query = canCompare ? imported.queryOf(table.name()).orElse(null) : null;
        if (source == null || query == null) {
            return null;
        }
        var database = runtime.traits().comparison(source, factory.project().bootstrapServers());
        try (ViewRows rows = new ViewRows(
                table.name(),
                table.columns().stream().map(TableColumn::name).toList(),
                forms.approximate(),
                table.visibleKey())) {
            for (int attempt = 1;
                    !database.query(
                            query,
                            this::takeMoment,
                            row -> rows.expect(forms.of(row.getBytes(StandardCharsets.UTF_8), true)),
                            pace);
                    attempt++) {
                if (attempt == ATTEMPTS) {
                    throw ProjectChecks.failure(
                            "it cannot be read at one point of its database's log, because a pipeline is behind or a table is being copied");
                }
                TimeUnit.SECONDS.sleep(1);
            }
            for (StoredRow row : Objects.requireNonNull(moment).rows()) {
                pace.count(1);
                rows.found(forms.of(row.json(), false));
            }
            var result = rows.result();
            // Rounding and spelling cannot explain a different number of rows.
            String ofValues = result.missing() == result.extra() ? forms.doubt() : null;
            return new Finding(result, doubt().orElse(ofValues), VerifyControl.Method.DATABASE);
        } catch (MillraceException e) {
            if (e.code() != ErrorCode.USAGE) {
                throw e;
            }
            LOG.warn("{} is verified without its database, because {}", table.name(), e.getMessage());
            return null;
        }
    }

    private boolean takeMoment() throws InterruptedException {
        String topic = view.descriptor().topic();
        Read read = factory.graph().timeline().read(Set.of(topic));
        Map<String, TableMoment> moments =
                read.awaitReceived(CATCH_UP_TIMEOUT) ? ProjectReads.atOnePoint(read, Map.of(topic, view)) : null;
        moment = moments == null ? null : moments.get(view.descriptor().name());
        return moment != null;
    }

    private Optional<String> doubt() {
        return layers.values().stream()
                .flatMap(script -> script.sinks().stream()
                        .flatMap(
                                table -> Stream.ofNullable(Repeatability.of(script, table.name(), runtime.userClasses())
                                        .doubt())))
                .findFirst();
    }
}
