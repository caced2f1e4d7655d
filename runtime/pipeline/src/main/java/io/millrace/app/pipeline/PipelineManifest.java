package io.millrace.app.pipeline;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.engine.recovery.UnusableStateException;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code manifest.json}: which of the things in a pipeline's folder are valid. {@link PipelineFolder} reads and replaces it.
 *
 * @param folders by version, the name of its state folder
 * @param delivered the folders in {@code delivered} whose records count
 * @param moved the {@linkplain MovedTables#identity destinations} that another pipeline has written since
 * @param lineages null until the pipeline's state has been compared with its sinks
 * @param removal null while the project defines the pipeline
 * @param rollback describes {@link PipelineVersions#undone}; null if there is none, or an earlier release has rolled back
 */
record PipelineManifest(
        int format,
        PipelineVersions versions,
        Map<String, String> folders,
        List<String> delivered,
        Set<String> moved,
        @Nullable Move move,
        @Nullable KnownLineages lineages,
        @Nullable Removal removal,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Rollback rollback) {
    static final int FORMAT = 1;
    static final PipelineManifest EMPTY =
            new PipelineManifest(FORMAT, PipelineVersions.NONE, Map.of(), List.of(), Set.of(), null, null, null, null);

    /** The id of a version and a serial number. Folders from before the manifest keep their names, which have no number. */
    static final Pattern STATE_FOLDER =
            Pattern.compile("([0-9a-f]{" + PipelineVersions.ID_LENGTH + "})(?:-(\\d{1,18})|\\.replacement)?");

    private static final Pattern RECORD_FOLDER = Pattern.compile("[\\w-]+");

    /**
     * Destinations that belong to this pipeline from the moment at which a version becomes the current one.
     *
     * @param from by the pipeline that has written them so far
     */
    record Move(String version, Map<String, Set<String>> from) {}

    PipelineManifest {
        Objects.requireNonNull(versions);
        folders = Collections.unmodifiableMap(new TreeMap<>(folders));
        delivered = List.copyOf(delivered);
        moved = Collections.unmodifiableSet(new TreeSet<>(moved));
    }

    /**
     * Null if the bytes are damaged.
     *
     * @throws UnusableStateException if a later release has written them
     */
    static @Nullable PipelineManifest parse(byte[] bytes, Path file) throws IOException {
        try {
            JsonNode json = Json.mapper().readTree(bytes);
            int format = json.path("format").asInt();
            if (format > FORMAT) {
                throw new UnusableStateException(
                        file + " has the format " + format + ", which this release does not know",
                        "Start the release that wrote it.",
                        null);
            }
            PipelineManifest manifest =
                    format == FORMAT ? Json.mapper().treeToValue(json, PipelineManifest.class) : null;
            return manifest != null && manifest.hasValidNames() ? manifest : null;
        } catch (JacksonException | CharConversionException e) {
            return null;
        }
    }

    private boolean hasValidNames() {
        return Stream.concat(versions.all().stream(), versions.older().stream()).allMatch(PipelineVersions::isId)
                && folders.entrySet().stream()
                        .allMatch(folder -> folder.getValue() != null
                                && STATE_FOLDER.matcher(folder.getValue()).matches()
                                && versionOf(folder.getValue()).equals(folder.getKey()))
                && delivered.stream().allMatch(RECORD_FOLDER.asMatchPredicate());
    }

    byte[] toBytes() throws IOException {
        return Json.prettyWriter().writeValueAsBytes(this);
    }

    /** The version whose state a folder with this name has. */
    static String versionOf(String stateFolder) {
        return stateFolder.substring(0, PipelineVersions.ID_LENGTH);
    }

    /** The folders that it names, relative to the pipeline's. */
    Set<String> paths() {
        return Stream.concat(
                        folders.values().stream(),
                        delivered.stream().map(name -> StateTransitions.DELIVERED + "/" + name))
                .collect(Collectors.toSet());
    }

    /** A pipeline that gets a current version is no longer removed. */
    PipelineManifest withVersions(PipelineVersions others) {
        boolean starts = !others.current().isEmpty() && !others.current().equals(versions.current());
        return new PipelineManifest(
                format,
                others,
                folders,
                delivered,
                moved,
                move,
                lineages,
                starts ? null : removal,
                others.undone().equals(versions.undone()) ? rollback : null);
    }

    /** @param name null if the version has no folder any more */
    PipelineManifest withFolder(String version, @Nullable String name) {
        Map<String, String> others = new TreeMap<>(folders);
        others.compute(version, (key, before) -> name);
        return new PipelineManifest(format, versions, others, delivered, moved, move, lineages, removal, rollback);
    }

    PipelineManifest withDelivered(List<String> others) {
        return new PipelineManifest(format, versions, folders, others, moved, move, lineages, removal, rollback);
    }

    PipelineManifest withMoved(Set<String> others) {
        return new PipelineManifest(format, versions, folders, delivered, others, move, lineages, removal, rollback);
    }

    PipelineManifest withMove(@Nullable Move other) {
        return new PipelineManifest(format, versions, folders, delivered, moved, other, lineages, removal, rollback);
    }

    PipelineManifest withLineages(@Nullable KnownLineages others) {
        return new PipelineManifest(format, versions, folders, delivered, moved, move, others, removal, rollback);
    }

    PipelineManifest withRemoval(@Nullable Removal other) {
        return new PipelineManifest(format, versions, folders, delivered, moved, move, lineages, other, rollback);
    }

    PipelineManifest withRollback(Rollback other) {
        return new PipelineManifest(format, versions, folders, delivered, moved, move, lineages, removal, other);
    }
}
