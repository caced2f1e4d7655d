package io.millrace.app.pipeline;

import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.StateLinks;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.engine.recovery.Transition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of pipelines that the project no longer defines. Deleting it keeps what a successor needs to tell whether it would lose
 * history or repeat rows: the plans, the records of deliveries, and which input the last version included.
 */
public final class RemovedStates {
    private final PipelineStates states;
    private final StateTransitions transitions;

    public RemovedStates(PipelineStates states, StateTransitions transitions) {
        this.states = states;
        this.transitions = transitions;
    }

    /** Null unless the pipeline has been marked as removed, and has not started since. */
    public @Nullable Removal find(String pipeline) {
        return states.of(pipeline).manifest().removal();
    }

    /** Notes the time of the removal, unless it is known, or the pipeline has never run. */
    public void markRemoved(String pipeline, long nowMillis) {
        markRemoved(pipeline, nowMillis, List.of());
    }

    /** The same with the pipelines that the edit has added. */
    public void markRemoved(String pipeline, long nowMillis, List<String> added) {
        states.of(pipeline)
                .update(manifest -> manifest.removal() != null
                                || manifest.versions().history().isEmpty()
                        ? manifest
                        : manifest.withRemoval(new Removal(nowMillis, false, added)));
    }

    /** The project defines the pipeline again, so whatever state it still has stays, even if it cannot start yet. */
    public void markDefined(String pipeline) {
        if (find(pipeline) == null) {
            return; // without waiting for a transition, which can take long
        }
        states.of(pipeline).update(manifest -> {
            Removal removal = manifest.removal();
            return removal == null || removal.isStateDeleted() ? manifest : manifest.withRemoval(null);
        });
    }

    /** Deletes the state and the restore points of a pipeline that is marked as removed. It must not run. */
    public void deleteState(String pipeline) {
        PipelineFolder folder = states.of(pipeline);
        folder.change(() -> {
            Removal removal = find(pipeline);
            if (removal == null || removal.isStateDeleted()) {
                return;
            }
            transitions.retire(pipeline); // its file may have been removed while no server ran
            PipelineVersions ended = states.versions(pipeline).ended();
            states.begin(pipeline, ended);
            for (String id : ended.all()) {
                Path state = folder.stateFolder(id);
                if (id.equals(ended.before()) && StateFolder.hasSnapshot(state)) {
                    folder.replaceState(id, target -> summarize(state, target));
                } else {
                    folder.dropState(id);
                }
            }
            deletePoints(pipeline);
            folder.update(manifest -> manifest.withRemoval(new Removal(removal.sinceMillis(), true)));
        });
    }

    private static void summarize(Path state, Path target) throws IOException {
        InputProgress progress = StoredProgress.read(state);
        List<Transition.Skip> skips = Transition.read(StateFiles.of(state)).skips();
        StateLinks.linkAll(state, StoredPlan.FILE, Files.createDirectory(target));
        StoredProgress.writeSummary(progress, target);
        Transition.NONE.withSkips(skips).write(StateFiles.of(target));
    }

    /** They are renamed first, so that a crash leaves no point incomplete. */
    private void deletePoints(String pipeline) throws IOException {
        Path points = states.folder(pipeline, StateTransitions.POINTS);
        Path gone = points.resolveSibling(StateTransitions.POINTS + StateFolder.NEW);
        FileTrees.delete(gone);
        if (Files.isDirectory(points)) {
            AtomicFile.rename(points, gone);
            FileTrees.delete(gone);
        }
    }
}
