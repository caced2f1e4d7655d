package io.millrace.server.change;

import io.millrace.app.pipeline.TableTraits;
import io.millrace.backbone.TopicInfo;
import io.millrace.backbone.Topics;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.project.Project;
import io.millrace.server.project.ProjectGraph;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * Keeps maintained tables without a key equal to their queries. Such a table cannot be corrected row by row, so a version that computes it
 * from the beginning gets an empty topic. Pipelines that read the table notice the new topic, and rebuild their own tables. So does a
 * table whose key changes, since its readers would apply the old rows and their deletions by the new key.
 */
public final class AppendOnlyTables {
    private final Project project;
    private final SourceHistory history;
    private final ProjectGraph graph;
    private final TableTraits traits;
    private final Predicate<String> isMaintained;

    /** @param isMaintained whether a table of the project, by name, is defined by a query */
    AppendOnlyTables(
            Project project,
            TableTraits traits,
            SourceHistory history,
            ProjectGraph graph,
            Predicate<String> isMaintained) {
        this.traits = traits;
        this.isMaintained = isMaintained;
        this.graph = graph;
        this.project = project;
        this.history = history;
    }

    /**
     * Why rebuilding with this version would replace rows that cannot be computed again; null if it would not.
     *
     * @param maintained the names of the tables that the pipeline defines by a query
     */
    @Nullable
    String loss(String pipeline, PlannedScript script, Set<String> maintained) {
        List<PlannedTable> replaced = toReplace(pipeline, script, maintained);
        // The caller compares the sources with what the state includes, which may be less than they have ever had.
        boolean hasState = project.states()
                .folderOf(pipeline)
                .filter(StateFolder::hasSnapshot)
                .isPresent();
        return hasState ? lossBelow(replaced) : loss(script, replaced);
    }

    /** Why these tables of a script, and those below them, could not be computed again; null if they could. */
    @Nullable
    String loss(PlannedScript script, List<PlannedTable> tables) {
        if (tables.isEmpty()) {
            return null;
        }

        return script.sources().stream()
                .filter(source -> traits.isInKafka(source))
                .map(source -> history.loss(source, script))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseGet(() -> lossBelow(tables));
    }

    /** Why a pipeline that reads these tables, directly or not, could not restart from scratch if they were replaced; null if all could. */
    @Nullable
    String lossBelow(List<PlannedTable> tables) {
        return lossBelow(tables, topics(tables));
    }

    private static Set<String> topics(List<PlannedTable> tables) {
        return tables.stream().map(ProjectGraph::topic).collect(Collectors.toCollection(HashSet::new));
    }

    /** @param rebuilt the topics of the tables that are computed again */
    private @Nullable String lossBelow(List<PlannedTable> tables, Set<String> rebuilt) {
        for (PlannedTable table : tables) {
            for (Map.Entry<String, PlannedScript> reader :
                    graph.readersOf(ProjectGraph.topic(table)).entrySet()) {
                String loss = lossOfReader(reader.getKey(), reader.getValue(), rebuilt);
                if (loss != null) {
                    return reader.getKey() + " reads " + table.name() + " and cannot be computed again: " + loss;
                }
                List<PlannedTable> next = reader.getValue().sinks().stream()
                        .filter(sink -> sink.isServed()
                                && sink.primaryKey().isEmpty()
                                && !rebuilt.contains(ProjectGraph.topic(sink)))
                        .toList();
                rebuilt.addAll(topics(next));
                loss = lossBelow(next, rebuilt);
                if (loss != null) {
                    return loss;
                }
            }
        }
        return null;
    }

    private @Nullable String lossOfReader(String name, PlannedScript reader, Set<String> rebuilt) {
        if (Configuration.fromMap(reader.configuration()).get(OnChange.OPTION) == OnChange.REBUILD) {
            return null;
        }
        for (PlannedTable source : reader.sources()) {
            boolean isRebuilt = source.isServed() && rebuilt.contains(ProjectGraph.topic(source));
            String loss = !isRebuilt
                    ? history.loss(source, name, reader)
                    : history.startsAtBeginning(source)
                            ? null
                            : "it does not read " + source.name() + " from its beginning";
            if (loss != null) {
                return loss;
            }
        }
        return null;
    }

    /** The logs that pipelines below would fill a second time if this version replaced its tables. */
    Set<String> logsBelow(String pipeline, PlannedScript script, Set<String> maintained) {
        return logsBelow(toReplace(pipeline, script, maintained));
    }

    Set<String> logsBelow(List<PlannedTable> replaced) {
        Set<String> logs = new TreeSet<>();
        Set<String> seen = new HashSet<>();
        replaced.forEach(table -> addLogsBelow(table, seen, logs));
        return logs;
    }

    private void addLogsBelow(PlannedTable table, Set<String> seen, Set<String> logs) {
        if (!seen.add(ProjectGraph.topic(table))) {
            return;
        }
        for (PlannedScript reader : graph.readersOf(ProjectGraph.topic(table)).values()) {
            for (PlannedTable sink : reader.sinks()) {
                if (traits.isIdempotent(sink)) {
                    continue;
                }
                if (sink.isServed() && isMaintained.test(sink.name())) {
                    addLogsBelow(sink, seen, logs);
                } else {
                    logs.add(sink.name());
                }
            }
        }
    }

    /** The tables without a key that a script defines by a query. */
    public List<PlannedTable> of(PlannedScript script, Set<String> maintained) {
        return tables(script, maintained).stream()
                .filter(table -> table.primaryKey().isEmpty())
                .toList();
    }

    public void empty(String pipeline, PlannedTable table) {
        graph.timeline().forgetPoints(pipeline);
        try (Topics topics = history.topics(table)) {
            topics.delete(ProjectGraph.topic(table));
        }
    }

    /** Creates the missing topics, so that they keep all rows unless the table has a retention. */
    public void create(PlannedScript script, Set<String> maintained) {
        for (PlannedTable table : tables(script, maintained)) {
            if (table.primaryKey().isEmpty() && !table.options().containsKey(ServedOptions.RETENTION.key())) {
                int partitions = Configuration.fromMap(table.options()).get(ServedOptions.PARTITIONS, 0);
                try (Topics topics = history.topics(table)) {
                    UnlimitedTopics.ensure(topics, ProjectGraph.topic(table), partitions);
                }
            }
        }
    }

    private List<PlannedTable> tables(PlannedScript script, Set<String> maintained) {
        return script.sinks().stream()
                .filter(table -> table.isServed() && maintained.contains(table.name()))
                .toList();
    }

    /** The tables that have to be emptied because a version is about to compute them from the beginning. */
    public List<PlannedTable> toReplace(String pipeline, PlannedScript script, Set<String> maintained) {
        List<PlannedTable> tables = tables(script, maintained);
        if (tables.isEmpty() || resumes(pipeline, script)) {
            return List.of();
        }
        boolean rereads = script.sources().stream().allMatch(history::startsAtBeginning);
        List<PlannedTable> replaced = new ArrayList<>();
        for (PlannedTable table : tables) {
            TopicInfo topic = history.describe(table, ProjectGraph.topic(table));
            boolean isKeyed = !table.primaryKey().isEmpty();
            if (topic != null
                    && (isKeyed != topic.isCompacted()
                            || (isKeyed ? history.hasOtherKey(table) : rereads && topic.retainedOffsets() > 0))) {
                replaced.add(table);
            }
        }
        return replaced;
    }

    public boolean resumes(String pipeline, PlannedScript script) {
        return project.states().has(pipeline, script) && project.states().hasResumableState(pipeline, script, traits);
    }
}
