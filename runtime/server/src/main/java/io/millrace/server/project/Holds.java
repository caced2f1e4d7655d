package io.millrace.server.project;

import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What {@code RemoteRebuilds} stores, in {@code .millrace/deployed/holds}.
 *
 * <pre>
 * {"format":1,"rebuilds":{"shops":"ID"},"rebuilding":{},"dependents":{"total":["millrace.served.total"]}}
 * </pre>
 *
 * @param rebuilds by pipeline, the id of the last rebuild whose dependents have been noted
 * @param rebuilding by pipeline whose job rebuilds now, the topics of its tables
 * @param dependents the same for the pipelines that may have read partial results, and not yet the rest
 */
public record Holds(
        int format,
        Map<String, String> rebuilds,
        Map<String, Set<String>> rebuilding,
        Map<String, Set<String>> dependents) {
    private static final Logger LOG = LoggerFactory.getLogger(Holds.class);

    public static final int FORMAT = 1;
    static final Holds NONE = new Holds(FORMAT, Map.of(), Map.of(), Map.of());

    private static Path file(Path project) {
        return FolderClaim.marks(project).resolve("deployed").resolve("holds");
    }

    /** Without a readable file, every rebuild counts as new, so its dependents are held again. */
    public static Holds read(Path project) {
        try {
            Holds found = Json.lenientReader().readValue(Files.readAllBytes(file(project)), Holds.class);
            return found.format() == FORMAT ? found : NONE;
        } catch (NoSuchFileException e) {
            return NONE;
        } catch (IOException e) {
            LOG.debug("{} cannot be read.", file(project), e);
            return NONE;
        }
    }

    public void write(Path project) {
        try {
            AtomicFile.write(file(project), Json.mapper().writeValueAsBytes(this));
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.IO, file(project) + " cannot be written: " + e.getMessage(), null, e);
        }
    }

    /** By topic of a held table, its pipeline. */
    public Map<String, String> writers() {
        Map<String, String> writers = new HashMap<>();
        dependents.forEach((pipeline, topics) -> topics.forEach(topic -> writers.put(topic, pipeline)));
        rebuilding.forEach((pipeline, topics) -> topics.forEach(topic -> writers.put(topic, pipeline)));
        return writers;
    }
}
