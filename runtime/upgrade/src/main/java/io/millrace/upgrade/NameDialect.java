package io.millrace.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.pipeline.EarlierFiles;
import io.millrace.app.pipeline.Migration;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.ProjectUpgrade;
import io.millrace.app.pipeline.StoredPlan;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.recovery.UnusableStateException;
import io.millrace.plan.postgres.JsonStrings;
import io.millrace.plan.postgres.TextType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Before format 5, a project that named no dialect had Flink's, and {@code init} wrote switches for what is now always done. */
public final class NameDialect implements Migration, EarlierFiles {
    /** With the comment that {@code init} wrote above each. */
    private static final Map<String, String> SETTINGS = Map.of(
            "client-types",
                    "# Clients get jsonb, uuid and the other types of PostgreSQL as what they are, and not as text.",
            "strict-dialect",
                    "# A query that this dialect lacks is an error, and does not run in DuckDB's dialect instead.");

    private static final List<String> JSON_TYPES = Stream.of(TextType.Family.JSON, TextType.Family.JSONB)
            .map(family -> TextType.of(family).storage().asSummaryString())
            .toList();
    private static final Pattern NESTING = Pattern.compile("(?m)^client-types *: *['\"]?postgres");
    private static final Pattern JSON_COLUMN = Pattern.compile("(?i)[\\w\"]\\s+jsonb?\\b(?!\\s*[.(-])");
    private static final Pattern OPTIONS = Pattern.compile("(?m)^  scan\\.(collations|infinity) = 'true',\\R");

    @Override
    public int format() {
        return 5;
    }

    /** Only the project's files change, and they have been edited by now. */
    @Override
    public void run(PipelineStates states, @Nullable Running running) {}

    @Override
    public Optional<Edits> of(ProjectUpgrade project) {
        return project.format() < format() ? Optional.of(new FileEdits(project)) : Optional.empty();
    }

    @Override
    public String withoutRetiredSettings(String yaml) {
        return withoutRetired(yaml);
    }

    static String withoutRetired(String yaml) {
        String text = yaml;
        for (Map.Entry<String, String> setting : SETTINGS.entrySet()) {

            String comment = "(" + Pattern.quote(setting.getValue()) + "\\R)?";
            text = text.replaceAll("(?m)^" + comment + setting.getKey() + " *: *[^\\s#].*\\R?", "");
        }
        return text;
    }

    /** The tables whose stored plans read or write {@code json} and {@code jsonb} values as strings. */
    static List<String> jsonStrings(Path states) {
        Set<String> tables = new TreeSet<>();
        try {
            for (Path file : newestPlans(states)) {
                for (JsonNode table : Json.mapper().readTree(file.toFile()).path("tables")) {
                    if (hasJsonStrings(table)) {
                        tables.add(table.path("name").asText());
                    }
                }
            }
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    "The plans in " + states + " cannot be read: " + e.getMessage(),
                    "Restore them, or set json-strings yourself.",
                    e);
        }
        return List.copyOf(tables);
    }

    /** Those before them may be from before the project had {@code client-types: postgres}. */
    private static List<Path> newestPlans(Path states) throws IOException {
        PipelineStates all = new PipelineStates(states, "");
        List<Path> folders = new ArrayList<>();
        for (String pipeline : all.pipelines()) {
            try {
                all.folderOf(pipeline).ifPresent(folders::add);
            } catch (UnusableStateException e) {
                // The manifests are migrated later, so any of its versions may be the newest.
                folders.addAll(FileTrees.list(states.resolve(pipeline)));
            }
        }
        return folders.stream()
                .map(folder -> folder.resolve(StoredPlan.FILE))
                .filter(Files::exists)
                .toList();
    }

    private static boolean hasJsonStrings(JsonNode table) {
        Map<String, String> options = new HashMap<>();
        table.path("options").forEachEntry((key, value) -> options.put(key, value.asText()));
        return JsonStrings.isJson(options)
                && !options.containsKey(JsonStrings.NESTED)
                && table.path("columns")
                        .valueStream()
                        .anyMatch(column ->
                                JSON_TYPES.stream().anyMatch(column.path("type").asText()::contains));
    }

    /** All that can be told without the plans. */
    static boolean mayHaveJsonStrings(String yaml, String sql) {
        return !NESTING.matcher(yaml).find() && JSON_COLUMN.matcher(sql).find();
    }

    static String withoutRetiredOptions(String sql) {
        return sql.contains("connector = 'postgres-cdc'") ? OPTIONS.matcher(sql).replaceAll("") : sql;
    }
}
