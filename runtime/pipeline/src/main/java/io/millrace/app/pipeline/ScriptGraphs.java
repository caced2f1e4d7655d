package io.millrace.app.pipeline;

import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.file.FileLocation;
import io.millrace.data.Secrets;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.DeadLetters;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.EventTimeOptions;
import io.millrace.plan.Plan;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.util.TimeUtils;

/** Compiles planned scripts for the native engine. A job brings this class to its cluster, so it must not depend on the server. */
public final class ScriptGraphs {
    /** The defaults of a graph that runs in this process, and not in a job. */
    static final Map<String, String> IN_PROCESS = Map.of(GraphCompiler.SHARES_TABLES.key(), "true");

    private ScriptGraphs() {}

    /** Millrace's connectors, and those that a class loader finds. */
    public static ConnectorRegistry connectors(ClassLoader userClasses) {
        return ConnectorSet.registry(userClasses);
    }

    /** The destination of a pipeline's dead letters, which adds their places in its SQL. */
    public static DeadLetters deadLetters(String bootstrapServers, String pipeline, PlannedScript script) {
        return new PlacedDeadLetters(ConnectorSet.deadLetters(bootstrapServers, pipeline), script.files());
    }

    /**
     * The graph of a script that the native engine covers.
     *
     * @param defaults options that apply unless the script sets them
     */
    public static Graph link(
            PlannedScript script, Map<String, String> defaults, Connectors connectors, ClassLoader userClasses) {
        FunctionClasses functions = functions(script, userClasses);
        Plan plan = EarlierKeys.toRun(script, functions.classLoader());
        try (GraphCompiler compiler = prepare(script, defaults, plan, functions, connectors)) {
            return compiler.link();
        }
    }

    /** The functions of a script, with the jars that it names beside those in {@code lib/}. */
    static FunctionClasses functions(PlannedScript script, ClassLoader userClasses) {
        return new FunctionClasses(
                script.classLoader(userClasses),
                script.functions(),
                script.functionSources().python());
    }

    static GraphCompiler prepare(
            PlannedScript script,
            Map<String, String> defaults,
            Plan plan,
            FunctionClasses functions,
            Connectors connectors) {
        Map<String, String> configuration = new HashMap<>(defaults);
        configuration.putAll(Secrets.resolve(script.configuration()));
        FileLocation.configure(configuration);
        Configuration settings = engineSettings(script, configuration);
        if (!settings.contains(EventTimeOptions.MAX_AHEAD)) {
            settings.setString(
                    EventTimeOptions.MAX_AHEAD.key(),
                    TimeUtils.formatWithHighestUnit(EventTimeOptions.DEFAULT_MAX_AHEAD));
        }
        return GraphCompiler.prepare(
                plan,
                MarkedSources.of(script, connectors, new TableTraits(functions.classLoader())),
                settings,
                functions);
    }

    /** What the engine is told for a script with these options, in the server and in tests. */
    public static Configuration engineSettings(PlannedScript script, Map<String, String> configuration) {
        Configuration settings = Configuration.fromMap(configuration);
        // A row that is replaced a moment later does no harm in a table, unlike in an alert or a topic.
        boolean totalsAtOnce = script.sinks().stream().allMatch(table -> table.isServed() && !table.raisesAlerts());
        // As text: Flink runs a YAML emitter for any other value whenever the settings are copied.
        settings.setString(GraphCompiler.TOTALS_AT_ONCE.key(), String.valueOf(totalsAtOnce));
        if (!totalsAtOnce || script.sinks().isEmpty()) {
            settings.removeConfig(GraphCompiler.SHARES_TABLES);
        }
        return settings;
    }

    static Set<String> alertTables(PlannedScript script) {
        return script.tables().stream()
                .filter(PlannedTable::raisesAlerts)
                .map(PlannedTable::name)
                .collect(Collectors.toSet());
    }
}
