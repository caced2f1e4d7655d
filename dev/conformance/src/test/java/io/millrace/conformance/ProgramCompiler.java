package io.millrace.conformance;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.EventTimeOptions;
import io.millrace.plan.OnError;
import io.millrace.plan.OnOverflow;
import io.millrace.plan.json.PlanReader;
import io.millrace.plan.json.PlanWriter;
import io.millrace.planner.NativePlanner;
import io.millrace.planner.logical.Rewrites;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.StatementSet;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.TableDescriptor;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.expressions.DefaultSqlFactory;
import org.apache.flink.table.functions.FunctionIdentifier;
import org.apache.flink.table.operations.JoinQueryOperation;
import org.apache.flink.table.operations.QueryOperation;
import org.apache.flink.table.operations.WindowAggregateQueryOperation;
import org.apache.flink.table.planner.factories.TestValuesModelFactory;
import org.apache.flink.table.planner.factories.TestValuesTableFactory;
import org.apache.flink.table.test.program.ConfigOptionTestStep;
import org.apache.flink.table.test.program.FailingSqlTestStep;
import org.apache.flink.table.test.program.FailingTableApiTestStep;
import org.apache.flink.table.test.program.FunctionTestStep;
import org.apache.flink.table.test.program.ModelTestStep;
import org.apache.flink.table.test.program.SinkTestStep;
import org.apache.flink.table.test.program.SourceTestStep;
import org.apache.flink.table.test.program.SqlTestStep;
import org.apache.flink.table.test.program.StatementSetTestStep;
import org.apache.flink.table.test.program.TableApiTestStep;
import org.apache.flink.table.test.program.TableTestStep;
import org.apache.flink.table.test.program.TemporalFunctionTestStep;
import org.apache.flink.table.test.program.TestStep;
import org.apache.flink.table.types.DataType;

/** Sets a program up in a table environment, the way Flink's own runners do, and compiles it. */
final class ProgramCompiler {
    /**
     * Programs that run the plan Flink's test has stored, as that test does, by node and id. They are of earlier versions,
     * and differ from what Flink 2.3 makes of the SQL, which is what all other programs run: the rank puts out the old rows of
     * updates, while Flink 2.3 plans it as if it only inserted; the over aggregate has a PARTITION BY, which its SQL has not;
     * and two have a watermark assigner, while Flink 2.3 has their sources emit watermarks, after every row.
     */
    private static final Map<String, String> STORED_PLANS = Map.of(
            "rank-test-append-fast-strategy", "rank",
            "over-aggregate-bounded-non-partitioned-rows-with-out-of-order-records", "over-aggregate",
            "changelog-normalize-upsert-filter-watermark", "changelog-normalize",
            "process-partitioned-named-timers-restore", "process-table-function");

    /** Where a query goes that a test only runs to see it fail. */
    private static final String RESULT_TABLE = "result_of_query";

    private static final ObjectMapper JSON = new ObjectMapper();

    private ProgramCompiler() {}

    /**
     * A program compiled.
     *
     * @param json the plan
     * @param configuration the settings it was compiled with
     * @param functions the functions it registers
     */
    record Compiled(String json, ReadableConfig configuration, FunctionClasses functions) {}

    /** Compiles a program; throws what Flink's planner throws. */
    static Compiled compile(TestProgram program) throws JsonProcessingException {
        TableEnvironment environment = environment(program);
        String node = STORED_PLANS.get(program.id());
        String json = node == null
                ? json(environment, plan(environment, program.program().runSteps))
                : FlinkTestJar.text(
                        "restore-tests/stream-exec-%s_1/%s/plan/%s.json".formatted(node, program.id(), program.id()));
        return new Compiled(withPhases(json, program), environment.getConfig().getConfiguration(), functions(program));
    }

    /** The plan that an earlier release has stored, which can have nodes that only Flink's optimizer makes. */
    static Compiled compileWithFlink(TestProgram program) throws JsonProcessingException {
        TableEnvironment environment = environment(program);
        String json =
                plan(environment, program.program().runSteps).compilePlan().asJsonString();
        return new Compiled(withPhases(json, program), environment.getConfig().getConfiguration(), functions(program));
    }

    /** Compiles a step that Flink's test expects to fail; a query goes into a table that takes all changes. */
    static Compiled compile(TestProgram program, TestStep failing) throws JsonProcessingException {
        TableEnvironment environment = environment(program);
        StatementSet plan;
        if (failing instanceof FailingTableApiTestStep api) {
            String query =
                    api.toTable(environment).getQueryOperation().asSerializableString(DefaultSqlFactory.INSTANCE);
            plan = environment.createStatementSet().addInsertSql("INSERT INTO " + sinkName(api) + " " + query);
        } else if (failing instanceof FailingSqlTestStep sql) {
            plan = sql.sql.stripLeading().startsWith("INSERT")
                    ? environment.createStatementSet().addInsertSql(sql.sql)
                    : compileQuery(environment, sql.sql);
        } else {
            throw new AssertionError("A failing step of a new kind: " + failing.getKind());
        }
        return new Compiled(
                withPhases(json(environment, plan), program),
                environment.getConfig().getConfiguration(),
                functions(program));
    }

    private static StatementSet compileQuery(TableEnvironment environment, String sql) {
        Table query = environment.sqlQuery(sql);
        List<DataType> types = query.getResolvedSchema().getColumnDataTypes();
        Schema schema = Schema.newBuilder()
                .fromFields(query.getResolvedSchema().getColumnNames(), types)
                .build();
        TableDescriptor sink = TableDescriptor.forConnector("values")
                .schema(schema)
                .option("sink-insert-only", "false")
                .build();
        environment.createTable(RESULT_TABLE, sink);
        return environment.createStatementSet().addInsert(RESULT_TABLE, query);
    }

    static String json(TableEnvironment environment, StatementSet inserts) {
        String json = NativePlanner.plan(environment, inserts, table -> false, (name, stage) -> {})
                .json();
        if (!PlanWriter.write(PlanReader.read(json)).equals(json)) {
            throw new IllegalStateException("The plan changes when it is stored");
        }
        return json;
    }

    /** An environment with the program's settings, tables, functions and models. */
    static TableEnvironment environment(TestProgram program) {
        return environment(program, TableEnvironment.create(EnvironmentSettings.inStreamingMode()));
    }

    static TableEnvironment environment(TestProgram program, TableEnvironment environment) {
        environment.getConfig().addConfiguration(program.defaults());
        environment.getConfig().set(OnError.OPTION, OnError.FAIL); // as Flink does
        environment.getConfig().set(EventTimeOptions.LATE_ROWS, EventTimeOptions.LateRows.DROP);
        Rewrites.of(environment).prepareValidator(((TableEnvironmentImpl) environment).getPlanner());
        environment.getConfig().set(OnOverflow.OPTION, OnOverflow.WRAP);
        for (TestStep step : program.setupSteps()) {
            setUp(environment, step);
        }
        return environment;
    }

    /** The plan where tables to look rows up in are {@link PhasedTableFactory}'s: they change at the restore. */
    private static String withPhases(String json, TestProgram program) throws JsonProcessingException {
        JsonNode plan = JSON.readTree(json);
        for (JsonNode source : plan.findValues("lookupTableSource")) {
            JsonNode table = source.path("table");
            if (table.path("resolvedTable").path("options") instanceof ObjectNode options) {
                String name = table.path("identifier").asText();
                for (SourceTestStep step : program.sources()) {
                    if (name.endsWith("`" + step.name + "`")) {
                        options.put("connector", PhasedTableFactory.IDENTIFIER);
                        options.put(
                                PhasedTableFactory.DATA_BEFORE,
                                TestValuesTableFactory.registerData(step.dataBeforeRestore));
                        options.put(
                                PhasedTableFactory.DATA_AFTER,
                                TestValuesTableFactory.registerData(
                                        step.treatDataBeforeRestoreAsConsumedData
                                                ? TestProgram.rows(step)
                                                : step.dataAfterRestore));
                    }
                }
            }
        }
        return JSON.writeValueAsString(plan);
    }

    /** Functions by the names that plans have for them: a plan does not say what a temporary one is. */
    private static FunctionClasses functions(TestProgram program) {
        Map<String, String> classNames = new HashMap<>();
        for (TestStep step : program.setupSteps()) {
            if (step instanceof FunctionTestStep function) {
                String name = FunctionIdentifier.normalizeName(function.name);
                String className = function.function.getName();
                classNames.put(name, className);
                classNames.put(
                        ObjectIdentifier.of("default_catalog", "default_database", name)
                                .asSerializableString(),
                        className);
            }
        }
        return new FunctionClasses(ProgramCompiler.class.getClassLoader(), classNames);
    }

    private static void setUp(TableEnvironment environment, TestStep step) {
        if (step instanceof ConfigOptionTestStep<?> option) {
            option.apply(environment);
        } else if (step instanceof SourceTestStep source) {
            create(environment, source, sourceOptions(source));
        } else if (step instanceof SinkTestStep sink) {
            create(environment, sink, Map.of("connector", "values", "sink-insert-only", "false"));
        } else if (step instanceof FunctionTestStep function) {
            function.apply(environment);
        } else if (step instanceof TemporalFunctionTestStep function) {

            function.apply(environment);
        } else if (step instanceof ModelTestStep model) {
            model.apply(
                    environment,
                    Map.of("provider", "values", "data-id", TestValuesModelFactory.registerData(model.data)));
        } else if (step instanceof SqlTestStep sql) {
            sql.apply(environment);
        } else {
            throw new AssertionError("A setup step of a new kind: " + step.getKind());
        }
    }

    /** SQL has no columns of intervals, but tables that are described in Java have. */
    private static void create(TableEnvironment environment, TableTestStep table, Map<String, String> options) {
        if (table.schemaComponents.stream().noneMatch(part -> part.matches("`\\w+` INTERVAL .*"))) {
            table.apply(environment, options);
            return;
        }
        Schema.Builder schema = Schema.newBuilder();
        for (String column : table.schemaComponents) {
            int space = column.indexOf(' ');
            schema.column(column.substring(1, space - 1), column.substring(space + 1));
        }
        TableDescriptor.Builder descriptor =
                TableDescriptor.forConnector(options.get("connector")).schema(schema.build());
        table.options.forEach(descriptor::option);
        options.forEach(descriptor::option);
        environment.createTable(table.name, descriptor.build());
    }

    /** Flink's tests want a watermark after each row, which the source itself gives. */
    private static Map<String, String> sourceOptions(SourceTestStep source) {
        Map<String, String> options = new HashMap<>();
        options.put("connector", "values");
        options.put("data-id", TestValuesTableFactory.registerData(TestProgram.rows(source)));
        options.put("runtime-source", "NewSource");
        if (source.schemaComponents.stream().anyMatch(part -> part.startsWith("WATERMARK FOR"))) {
            options.put("disable-lookup", "true");
            options.put("enable-watermark-push-down", "true");
            options.put("scan.watermark.emit.strategy", "on-event");
        }
        return options;
    }

    /** Several run steps write the same table one after the other, and Flink's test sees what the last one wrote. */
    static StatementSet plan(TableEnvironment environment, List<TestStep> steps) {
        for (int i = steps.size() - 1; i >= 0; i--) {
            TestStep step = steps.get(i);
            if (step instanceof StatementSetTestStep set) {
                StatementSet inserts = environment.createStatementSet();
                set.statements.forEach(inserts::addInsertSql);
                return inserts;
            }
            if (step instanceof SqlTestStep sql && sql.sql.stripLeading().startsWith("INSERT")) {
                return environment.createStatementSet().addInsertSql(sql.sql);
            }
            if (step instanceof TableApiTestStep api) {
                Table table = api.toTable(environment);
                // Millrace has no Table API, and does not import the windows and lateral joins that only that makes.
                return environment
                        .createStatementSet()
                        .addInsert(
                                sinkName(api),
                                hasApiNodes(table.getQueryOperation())
                                        ? environment.sqlQuery(table.getQueryOperation()
                                                .asSerializableString(DefaultSqlFactory.INSTANCE))
                                        : table);
            }
        }
        return environment.createStatementSet().addInsertSql(((SqlTestStep) steps.get(0)).sql);
    }

    /** The table that a step of the Table API writes; Flink's runners know it, others do not. */
    static String sinkName(TestStep step) {
        try {
            return String.valueOf(Reflection.get(step, "sinkName"));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Flink's test steps have changed: no field sinkName.", e);
        }
    }

    private static boolean hasApiNodes(QueryOperation query) {
        return query instanceof WindowAggregateQueryOperation
                || (query instanceof JoinQueryOperation join && join.isCorrelated())
                || query.getChildren().stream().anyMatch(ProgramCompiler::hasApiNodes);
    }
}
