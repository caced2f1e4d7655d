package io.millrace.app.pipeline;

import io.millrace.plan.ObjectiveOption;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.alert.AlertRule;
import io.millrace.serve.alert.Declaration;
import io.millrace.serve.notify.Receiver;
import io.millrace.serve.objective.Objective;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Reads from scripts what they want alerts for, and tells whoever raises them. */
public final class PipelineAlerts {
    /** These options compute nothing: a pipeline keeps its state when they change. */
    static final String PREFIX = "alert.";

    private final Consumer<Declaration> alerting;
    private final List<Receiver> receivers;
    private final Map<String, List<Objective>> objectives;

    /** @param objectives by pipeline, from the settings; they come before those of the SQL */
    PipelineAlerts(Consumer<Declaration> alerting, List<Receiver> receivers, Map<String, List<Objective>> objectives) {
        this.alerting = alerting;
        this.receivers = receivers;
        this.objectives = objectives;
    }

    /** For a process that raises none. */
    public static PipelineAlerts none() {
        return new PipelineAlerts(declaration -> {}, List.of(), Map.of());
    }

    /** @param writtenByOthers for a pipeline, whether another one of the project writes the table with a name */
    public PipelineAlerts inProject(Function<String, Predicate<String>> writtenByOthers) {
        return new PipelineAlerts(
                declared -> alerting.accept(declared.withOthers(writtenByOthers.apply(declared.pipeline()))),
                receivers,
                objectives);
    }

    /** @throws MillraceException if an option of a table, or the objective, cannot be followed */
    public void check(String pipeline, PlannedScript script) {
        read(pipeline, script.sinks(), script.configuration()).checkReceivers(receivers);
    }

    /** As {@link #check}, without the receivers, which the server's settings name. */
    public static void checkOptions(String pipeline, PlannedScript script) {
        none().read(pipeline, script.sinks(), script.configuration());
    }

    /** This version of a pipeline is the one that readers see. */
    public void declare(String pipeline, PlannedScript script) {
        alerting.accept(read(pipeline, script.sinks(), script.configuration()));
    }

    /**
     * The same for a pipeline of which only the tables are known that it writes.
     *
     * @throws MillraceException as {@link #check} does
     */
    public void declare(String pipeline, List<PlannedTable> tables) {
        Declaration declaration = read(pipeline, tables, Map.of());
        alerting.accept(declaration);
        declaration.checkReceivers(receivers);
    }

    /** The pipeline is gone, and its alerts end. */
    public void end(String pipeline) {
        alerting.accept(Declaration.nothing(pipeline));
    }

    private Declaration read(String pipeline, List<PlannedTable> tables, Map<String, String> configuration) {
        List<AlertRule> rules = tables.stream()
                .filter(PlannedTable::isServed)
                .filter(table -> table.options().containsKey("alert")
                        ? Serving.descriptor(table).alert()
                        : table.options().keySet().stream().anyMatch(PipelineAlerts::isOption))
                .map(table -> new AlertRule(Serving.descriptor(table), table.options()))
                .toList();
        String stated = configuration.get(ObjectiveOption.OPTION.key());
        return new Declaration(
                pipeline,
                rules,
                objectives.getOrDefault(pipeline, stated == null ? List.of() : Objective.parse(stated)));
    }

    /** Whether an option of a table says how its alerts look or where they go. */
    public static boolean isOption(String key) {
        return key.startsWith(PREFIX);
    }

    /** A script's options without its objective, which computes nothing either. */
    static SortedMap<String, String> without(Map<String, String> configuration) {
        SortedMap<String, String> rest = new TreeMap<>(configuration);
        rest.remove(ObjectiveOption.OPTION.key());
        return rest;
    }
}
