package io.millrace.server.comparison;

import io.millrace.app.pipeline.Repeatability;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.verify.TableCheck.Finding;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.engine.align.Timeline;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.OnOverflow;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.ExtraAggregate;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.ViewSettings;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.StatementKind;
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
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares a materialized view with DuckDB's answer to its query as the SQL port would plan it, over the stored rows of its inputs at the same point. */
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
        Query query = factory.plans()
                .sourceOf(pipeline, script)
                .flatMap(this::queryIn)
                .orElse(null);
        if (query == null || !hasOneResult()) {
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

    /** Empty in Flink's dialect, which the binder does not read. */
    private Optional<Query> queryIn(Script source) {
        return source.statements().stream()
                .filter(statement -> statement.dialect() == SqlDialect.POSTGRES
                        && statement.kind() == StatementKind.CREATE_TABLE_AS
                        && statement.definedName().filter(view.name()::equals).isPresent())
                .findFirst()
                .map(statement -> ((Statement.WithQuery) statement.syntax()).query());
    }

    /** Whether the rows depend only on the stored rows of the inputs, and not on their order. */
    private boolean hasOneResult() {
        ClassLoader classes = factory.plans().runtime().userClasses();
        Repeatability query = Repeatability.of(script, view.name(), classes);
        Plan plan = script.plan(classes);
        return query.externalCall() == null
                && query.doubt() == null
                && factory.project().states().skips(pipeline).isEmpty()
                && Configuration.fromMap(script.configuration()).get(OnOverflow.OPTION) != OnOverflow.WRAP
                && plan.nodes().stream().noneMatch(node -> isOrderedAggregate(plan, node));
    }

    private static boolean isOrderedAggregate(Plan plan, PlanNode node) {
        List<AggregateCall> calls = node instanceof GroupAggregate whole
                ? whole.aggregateCalls()
                : node instanceof GlobalGroupAggregate last ? last.aggregateCalls() : null;
        return calls != null
                && (calls.stream().anyMatch(call -> ExtraAggregate.of(call).isPresent())
                        || LogicalTypeChecks.hasNested(
                                plan.node(node.inputs().get(0).sourceId()).outputType(),
                                DuckDbComparison::dependsOnOrder));
    }

    /** Whether an aggregate or the key of a group can depend on the order of such values. */
    private static boolean dependsOnOrder(LogicalType logical) {
        Type type = Type.of(logical);
        return type.kind().isFloat() || type.hasSpellings();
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
    private Differences match(Query query, Map<String, TableMoment> moments, RowPace pace) throws InterruptedException {
        TableDescriptor table = Serving.descriptor(view);
        List<String> columns = table.columns().stream().map(TableColumn::name).toList();
        String set = script.configuration().getOrDefault(ViewSettings.ZONE, "default");
        ZoneId zone = set.equals("default") ? ZoneId.systemDefault() : ZoneId.of(set);
        try (ViewRows rows = new ViewRows(view.name(), columns, Set.of(), table.visibleKey())) {
            duckDb.run(query, zone, moments, table.columns(), rows::expect);
            duckDb.run(
                    Clause.of("SELECT * FROM " + Token.identifier(view.name())).query(),
                    zone,
                    moments,
                    table.columns(),
                    rows::found);
            pace.count(moments.values().stream().mapToLong(TableMoment::size).sum());
            return rows.result();
        }
    }
}
