package io.millrace.app.pipeline;

import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.UnusableStateException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Derives a manifest for a pipeline's folder that has no intact one, and changes nothing.
 *
 * <p>A manifest is written before the first state folder, and deleted after the last. State folders without one therefore mean damage, never a
 * new pipeline: a single folder is the current version, and among several only the user can choose.
 */
final class DerivedManifest {
    private DerivedManifest() {}

    /** @throws UnusableStateException if nothing says which of several state folders is valid */
    static PipelineManifest of(Path folder) throws IOException {
        if (Files.exists(folder.resolve("current"))) {
            throw new UnusableStateException(
                    folder + " has a layout from before format 1, which this command cannot read",
                    "Start 'millrace up' once, which migrates it.",
                    null);
        }
        List<String> states = PipelineFolder.stateFolderNames(folder);
        List<String> records = new ArrayList<>(PipelineFolder.subfolders(folder.resolve(StateTransitions.DELIVERED)));
        records.removeIf(name -> name.endsWith(StateFolder.NEW));
        PipelineManifest manifest = PipelineManifest.EMPTY.withDelivered(records);
        for (String name : states) { // a replacement comes after what it replaces
            manifest = manifest.withFolder(PipelineManifest.versionOf(name), name);
        }
        String current = validFolder(folder, states);
        if (current == null) {
            return manifest;
        }
        String id = PipelineManifest.versionOf(current);
        return manifest.withFolder(id, current).withVersions(PipelineVersions.NONE.running(id));
    }

    /** The folder whose name the user has written into the manifest, or the only one with state. */
    private static @Nullable String validFolder(Path folder, List<String> states) throws IOException {
        Path file = folder.resolve(PipelineFolder.MANIFEST);
        String chosen = Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip() : "";
        if (states.contains(chosen)) {
            return chosen;
        }
        List<String> candidates = new ArrayList<>(states);
        if (candidates.size() > 1) { // of earlier versions only the plan is left
            candidates.removeIf(name -> !Files.exists(folder.resolve(name).resolve(StateFolder.LINEAGE)));
        }
        if (candidates.size() <= 1) {
            return candidates.isEmpty() ? null : candidates.get(0);
        }
        List<String> choices = new ArrayList<>();
        for (String name : candidates) {
            choices.add(name + " (last written " + Files.getLastModifiedTime(folder.resolve(name)) + ")");
        }
        throw new UnusableStateException(
                file + " is missing or damaged, so it is unknown which version of the pipeline ran last",
                "Restore the file, or write the name of that version's folder into it: " + String.join(", ", choices)
                        + ".",
                null);
    }
}
