package io.millrace.upgrade;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.app.pipeline.Migration;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.dataflow.Steps;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives each pipeline's folder a {@code manifest.json} in place of the files that release c78e0081 and earlier ones had:
 *
 * <pre>
 * current          the id of the version that runs; then lines "next ID", "before ID", "undone ID" and "older ID"
 * ID               the state of a version
 * ID.replacement   complete state that was about to replace that of ID
 * delivered/*      every folder counted
 * lineages         the known lineages as JSON
 * moved            one destination on each line
 * </pre>
 */
public final class WriteManifests implements Migration {
    private static final List<String> REPLACED = List.of("current", "lineages", "moved");
    private static final String ID = "[0-9a-f]{16}";
    private static final Pattern CURRENT = Pattern.compile(
            "(ID)?\\s*(?:next (ID)\\s*)?(?:before (ID)\\s*)?(?:undone (ID)\\s*)?((?:older ID\\s*)*)".replace("ID", ID));

    @Override
    public int format() {
        return 1;
    }

    @Override
    public void run(PipelineStates states, @Nullable Running running) throws IOException {
        for (String pipeline : states.pipelines()) {
            Path folder = states.root().resolve(pipeline);
            Path manifest = folder.resolve("manifest.json");
            if (!Files.exists(manifest) && REPLACED.stream().anyMatch(name -> Files.exists(folder.resolve(name)))) {
                write(folder, manifest);
            }
            for (String name : REPLACED) {
                Files.deleteIfExists(folder.resolve(name));
            }
        }
    }

    private static void write(Path folder, Path file) throws IOException {
        ObjectNode manifest = Json.mapper().createObjectNode().put("format", 1);
        ObjectNode folders = manifest.putObject("folders");
        for (String name :
                FileTrees.names(FileTrees.subdirectories(folder))) { // a replacement comes after what it replaces
            if (name.matches(ID + "(\\.replacement)?")) {
                folders.put(name.replace(".replacement", ""), name);
            }
        }
        String current = text(folder.resolve("current"));
        if (current.isBlank() || !CURRENT.matcher(current).matches()) {
            if (folders.size() > 1) {
                return; // as after the loss of a manifest, the pipeline's start finds the version or asks for it
            }
            current = folders.isEmpty() ? "" : folders.fieldNames().next();
        }
        manifest.set("versions", versions(current));
        FileTrees.names(FileTrees.subdirectories(folder.resolve("delivered"))).stream()
                .filter(name -> !name.endsWith(".new"))
                .forEach(manifest.putArray("delivered")::add);
        text(folder.resolve("moved")).lines().forEach(manifest.putArray("moved")::add);
        manifest.set("lineages", lineages(text(folder.resolve("lineages"))));
        AtomicFile.write(file, manifest.toPrettyString());
        Steps.done("manifest migrated");
    }

    private static ObjectNode versions(String current) {
        Matcher ids = CURRENT.matcher(current);
        boolean unused = ids.matches();
        ObjectNode versions = Json.mapper().createObjectNode();
        int group = 1;
        for (String role : List.of("current", "next", "before", "undone")) {
            versions.put(role, Objects.requireNonNullElse(ids.group(group++), ""));
        }
        Stream.of(ids.group(group).split("\\s+"))
                .filter(word -> word.matches(ID))
                .forEach(versions.putArray("older")::add);
        return versions;
    }

    /** Null if they are damaged, so that the state is compared with its sinks again. */
    private static @Nullable JsonNode lineages(String text) throws IOException {
        try {
            return Json.mapper().readTree(text) instanceof ObjectNode json
                            && json.path("version").asInt() == 1
                            && json.path("lineages").isArray()
                            && json.path("stamps").isObject()
                    ? json.retain("lineages", "acceptsAny", "stamps")
                    : null;
        } catch (JacksonException e) {
            return null;
        }
    }

    private static String text(Path file) throws IOException {
        return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    }
}
