package io.millrace.app.pipeline;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.engine.recovery.UnusableStateException;
import io.millrace.planner.result.FunctionCode;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.result.ZoneUse;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The plan that a state belongs to, kept beside it. Another release may plan the same SQL in another way; state that is there goes
 * on with the plan that has led to it. And a version goes on running while the SQL file has the next one.
 *
 * @param isWhole whether it can run without its SQL file; the first ones kept less
 */
public record StoredPlan(PlannedScript script, boolean isWhole) {
    private static final ObjectMapper JSON = Json.mapper();
    public static final String FILE = "plan.json";

    /** A start asks for the plan of a pipeline several times. The file is read each time, and parsed if it has changed. Thread-safe. */
    static final class Loader {
        private volatile SoftReference<Parsed> last = new SoftReference<>(null);

        /** @param folder has the secrets, which the text lacks */
        private record Parsed(String text, Path folder, StoredPlan plan) {}

        Optional<StoredPlan> load(Path folder, Addresses addresses) throws IOException {
            Path file = folder.resolve(FILE);
            if (!Files.exists(file)) {
                return Optional.empty();
            }
            String text = addresses.located(Files.readString(file));
            Parsed parsed = last.get();
            try {
                if (parsed == null
                        || !parsed.text().equals(text)
                        || !parsed.folder().equals(folder)) {
                    parsed = new Parsed(text, folder, parse(text, folder, addresses));
                    last = new SoftReference<>(parsed);
                }
                return Optional.of(parsed.plan());
            } catch (JacksonException e) {
                throw new UnusableStateException(
                        file + " is damaged, so it is unknown which SQL the state in its folder belongs to",
                        "Restore the file, or start the pipeline once with that SQL, which writes the file again.",
                        e);
            }
        }
    }

    private static StoredPlan parse(String text, Path folder, Addresses addresses) throws IOException {
        ObjectNode json = JSON.readValue(text, ObjectNode.class);
        StoredSecrets.restore(json, folder, addresses);
        boolean isWhole = json.has("planJson");
        if (!isWhole) {
            json.set("planJson", json.remove("plan"));
            List.of("tables", "inserts", "files").forEach(json::putArray);
        }
        return new StoredPlan(JSON.treeToValue(json, PlannedScript.class), isWhole);
    }

    static void save(Path folder, PlannedScript script, Addresses addresses) throws IOException {
        Path file = folder.resolve(FILE);
        String text = toText(folder, script, addresses);
        if (!Files.exists(file) || !Files.readString(file).equals(text)) {
            AtomicFile.write(file, text);
        }
    }

    /** The content of the file. The folder gets its secrets. */
    public static String toText(Path folder, PlannedScript script, Addresses addresses) throws IOException {
        return StoredSecrets.separate(addresses.named(JSON.writeValueAsString(script)), folder);
    }

    /** Empty if the folder has none. */
    public static Optional<StoredPlan> read(Path folder, Addresses addresses) throws IOException {
        return new Loader().load(folder, addresses);
    }

    /** Whether it was made for the same SQL and the same code of functions. */
    boolean isFor(PlannedScript other) {
        return !script.sql().isEmpty()
                && script.sql().equals(other.sql())
                && script.changedFunctions(other).isEmpty();
    }

    /** The script with this plan in place of its own. */
    PlannedScript in(PlannedScript other) {

        return new PlannedScript(
                script.compiled(),
                script.configuration(),
                other.tables().stream().map(this::asWritten).toList(),
                other.inserts(),
                script.jars(),
                script.functions(),
                other.files(),
                other.sql(),
                other.warnings(),
                FunctionCode.with(codeWith(other.code()), zones()),
                script.revision());
    }

    private @Nullable ZoneUse zones() {
        FunctionCode stored = script.code();
        if (stored != null && stored.zones() != null) {
            return stored.zones();
        }
        ZoneUse present = ZoneUse.of(script);
        return present == null ? null : new ZoneUse(present.digests(), true);
    }

    /** Equal sources come from the present script, which knows where the project is now. */
    private @Nullable FunctionCode codeWith(@Nullable FunctionCode present) {
        FunctionCode stored = script.code();
        if (present == null) {
            return stored;
        } else if (stored == null) {
            return new FunctionCode(present.digests(), true, present.sources());
        }
        return stored.digests().equals(present.digests())
                ? new FunctionCode(stored.digests(), stored.isAssumed(), present.sources())
                : stored;
    }

    /** A table whose key or columns this release would choose differently stays as this plan writes it. */
    private PlannedTable asWritten(PlannedTable table) {
        return script.sinks().stream()
                .filter(stored -> stored.identifier().equals(table.identifier())
                        && !(stored.primaryKey().equals(table.primaryKey())
                                && stored.columns().size() == table.columns().size()))
                .findFirst()
                .orElse(table);
    }
}
