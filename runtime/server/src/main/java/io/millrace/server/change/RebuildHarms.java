package io.millrace.server.change;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.RestartPolicy;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.backbone.BrokerException;
import io.millrace.data.MillraceException;
import io.millrace.engine.change.StateMapping;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.project.Project;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** What is lost, repeated or left behind when a script that has run starts again without state, and nothing corrects its sinks. */
public final class RebuildHarms {
    private final PipelineRuntime runtime;

    private final SourceHistory history;

    public RebuildHarms(PipelineRuntime runtime, Project project) {
        this.runtime = runtime;

        this.history = new SourceHistory(project, runtime.traits());
    }

    /**
     * One clause each.
     *
     * @param maintained the names of the tables that the script defines by a query
     */
    public List<String> of(PlannedScript script, Set<String> maintained) {
        TableTraits traits = runtime.traits();
        if (!RestartPolicy.of(script, traits).resumes()) {
            return List.of();
        }
        List<String> harms = new ArrayList<>();
        boolean rereads = true;
        try {
            script.sources().stream()
                    .map(source -> history.loss(source, script))
                    .filter(Objects::nonNull)
                    .forEach(loss -> harms.add("rows would be lost, because " + loss));
            rereads = script.sources().stream()
                    .anyMatch(source -> history.startsAtBeginning(source) && history.hasHadEvents(source));
        } catch (BrokerException | MillraceException e) {
            harms.add("rows might be lost; the sources cannot be checked: " + e.getMessage());
        }
        for (PlannedTable sink : rereads ? script.sinks() : List.<PlannedTable>of()) {
            if (isLog(sink, maintained)) {
                harms.add(sink.name() + " would get earlier rows a second time");
            } else if (!sink.isServed() && !traits.discardsRows(sink)) {
                harms.add(sink.name()
                        + " would have partial results until the pipeline has caught up, and could keep rows that"
                        + " are no longer in the result");
            }
        }
        return harms;
    }

    /**
     * Whether the sources still have all events that an edit reads again, or that are in the state which it drops. False also if they
     * cannot be asked.
     *
     * @param reread names of the new version's sources
     */
    public boolean keepsHistory(PlannedScript old, PlannedScript next, StateMapping mapping, Set<String> reread) {
        Set<String> dropped = mapping.sourcesOfDroppedState();
        try {
            return next.sources().stream()
                            .filter(source -> reread.contains(source.name()))
                            .allMatch(source -> history.loss(source, next) == null)
                    && old.sources().stream()
                            .filter(source -> dropped.contains(source.name())
                                    && next.sources().stream().anyMatch(its -> history.overlap(its, source)))
                            .allMatch(source -> history.loss(source, old) == null);
        } catch (BrokerException | MillraceException e) {
            return false;
        }
    }

    /** Whether a sink collects rows, as opposed to a table that equals its query. */
    public boolean isLog(PlannedTable sink, Set<String> maintained) {
        return !runtime.traits().isIdempotent(sink) && !(sink.isServed() && maintained.contains(sink.name()));
    }
}
