package io.millrace.app.pipeline;

import io.millrace.engine.recovery.StateFolder;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Finds the stored version whose nodes an edited, renamed or moved statement can take; see {@link GraftedPlans}. Thread-safe. */
final class GraftSources {
    private final PipelineStates states;
    private final StoredVersions stored;
    private final GraftedPlans grafts;

    /** A project without such plans never gets one, so its new pipelines need not look at all others. */
    private volatile boolean hasNone;

    GraftSources(PipelineStates states, GraftedPlans grafts) {
        this.states = states;
        this.stored = new StoredVersions(states);
        this.grafts = grafts;
    }

    PlannedScript version(String pipeline, PlannedScript fresh) {
        List<StoredVersions.Version> own = stored.of(pipeline);
        if (!own.isEmpty()) { // without a snapshot, as after a reset, the fresh plan is the better one
            return hasState(own.get(0)) ? grafts.after(own.get(0).script(), fresh) : fresh;
        } else if (hasNone) {
            return fresh;
        }
        List<StoredVersions.Version> all = stored.all();
        List<StoredVersions.Version> old = all.stream()
                .filter(version -> GraftedPlans.hasEarlierNodes(version.script()))
                .toList();
        hasNone = old.isEmpty() && !all.isEmpty();
        return Stream.concat(
                        old.stream()
                                .filter(version -> !Collections.disjoint(
                                                names(version.script().sinks()), names(fresh.sinks()))
                                        && hasState(version))
                                .map(version -> grafts.after(version.script(), fresh)),
                        old.stream()
                                .filter(version -> mayBeRenamed(version.script(), fresh) && hasState(version))
                                .flatMap(version -> grafts.renamed(version.script(), fresh).stream()))
                .findFirst()
                .orElse(fresh);
    }

    private boolean hasState(StoredVersions.Version version) {
        return StateFolder.hasSnapshot(states.stateFolder(version.pipeline(), version.id()));
    }

    private static List<String> names(List<PlannedTable> tables) {
        return tables.stream().map(PlannedTable::name).toList();
    }

    private static boolean mayBeRenamed(PlannedScript old, PlannedScript fresh) {
        return old.sources().size() == fresh.sources().size() && types(old).equals(types(fresh));
    }

    private static List<String> types(PlannedScript script) {
        return script.sinks().stream()
                .flatMap(table -> table.columns().stream())
                .filter(column -> !MaintainedTables.isHidden(column.name()))
                .map(column -> column.type().replace(" NOT NULL", ""))
                .toList();
    }
}
