package io.millrace.app.pipeline;

import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the versions of all pipelines that may have state, including those of pipelines whose files are gone. Thread-safe. */
public final class StoredVersions {
    private static final Logger LOG = LoggerFactory.getLogger(StoredVersions.class);

    private final PipelineStates states;

    /** By state folder. Its name starts with a digest of the plan, so an entry never becomes outdated. */
    private final Map<Path, PlannedScript> scripts = new ConcurrentHashMap<>();

    /** @param isCurrent false for the previous version, and for the last one of a pipeline that was removed or reset */
    public record Version(String pipeline, String id, PlannedScript script, boolean isCurrent) {}

    public StoredVersions(PipelineStates states) {
        this.states = states;
    }

    /** Ordered by pipeline, with the current version before the previous one. */
    public List<Version> all() {
        List<Version> all = new ArrayList<>();
        Set<Path> folders = new HashSet<>();
        for (String pipeline : new TreeSet<>(states.pipelines())) {
            all.addAll(of(pipeline));
        }
        all.forEach(version -> folders.add(folder(version)));
        scripts.keySet().retainAll(folders);
        return all;
    }

    /** The current version of a pipeline and the previous one, as far as they exist. */
    public List<Version> of(String pipeline) {
        List<Version> versions = new ArrayList<>();
        try {
            PipelineVersions known = states.versions(pipeline);
            for (String id : List.of(known.current(), known.before())) {
                PlannedScript script = id.isEmpty() ? null : script(pipeline, id);
                if (script != null) {
                    versions.add(new Version(pipeline, id, script, id.equals(known.current())));
                }
            }
        } catch (MillraceException e) {
            LOG.debug("The versions of {} cannot be read, which its own start reports.", pipeline, e);
        }
        return versions;
    }

    private @Nullable PlannedScript script(String pipeline, String id) {
        return scripts.computeIfAbsent(states.stateFolder(pipeline, id), folder -> states.runnable(pipeline, id));
    }

    public Path folder(Version version) {
        return states.stateFolder(version.pipeline(), version.id());
    }

    /** A read-only view of the states in which this version is the current one of its pipeline. */
    public PipelineStates asCurrent(Version version) {
        return states.viewWith(version.pipeline(), PipelineVersions.NONE.running(version.id()));
    }
}
