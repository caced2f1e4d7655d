package io.millrace.app.command;

import io.millrace.app.pipeline.EarlierFiles;
import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.app.settings.Settings;
import io.millrace.base.AtomicFile;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.postgres.JsonStrings;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.text.SqlDialect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Makes the edits of {@link EarlierFiles} in a project. Each is safe to repeat, and the data gets its new format only after all of them.
 *
 * @param format that of the project's data
 * @param states the folder of its pipelines; null if its data is on another machine
 * @param named the dialect of the command line, the environment or the settings; null if they name none
 * @param namedStrings the same for {@code json-strings}
 */
record ProjectUpgrade(
        Path folder,
        int format,
        @Nullable Path states,
        @Nullable SqlDialect named,
        @Nullable List<String> namedStrings) {
    private static final String KEY = "dialect";
    private static final String STRINGS = "json-strings";

    /** @param added lines */
    private record Edit(Path file, String before, String after, List<String> added) {
        /** Such as {@code add the line 'dialect: flink'}. */
        String describe(String remove, String add) {
            List<String> steps = new ArrayList<>();
            before.lines()
                    .filter(line -> !line.startsWith("#") && after.lines().noneMatch(line::equals))
                    .forEach(line -> steps.add(remove + " the line \"" + line.strip() + "\""));
            added.forEach(line -> steps.add(add + " the line \"" + line + "\""));
            return String.join(", ", steps);
        }
    }

    /** The same before and after the edits. */
    SqlDialect dialect() {
        return named != null ? named : earlierDialect().orElse(SqlDialect.DEFAULT);
    }

    /** The same before and after the edits. */
    JsonStrings jsonStrings() {
        return new JsonStrings(
                namedStrings != null
                        ? namedStrings
                        : format < ProjectFormat.CURRENT && states != null
                                ? EarlierFiles.load().jsonStrings(format, states)
                                : List.of());
    }

    /** Without the plans, a guess could change the bytes of a sink. */
    private void requireKnownStrings() {
        if (format == ProjectFormat.CURRENT
                || namedStrings != null
                || states != null
                || names(
                        folder,
                        EarlierFiles.load().withoutRetiredSettings(Settings.text(folder), Settings.keys(command())),
                        STRINGS)) {
            return;
        }
        for (Path file : sqlFiles()) {
            try {
                if (EarlierFiles.load().mayHaveJsonStrings(format, Settings.text(folder), Files.readString(file))) {
                    throw new MillraceException(
                            ErrorCode.USAGE,
                            "An earlier release has run this project elsewhere, and may have read or written the json columns in "
                                    + file + " as strings",
                            "In " + Settings.file(folder) + ", list the JSON sources and sinks with such columns as \""
                                    + STRINGS + ": [a, b]\". If the project had \"client-types: postgres\", write \""
                                    + STRINGS + ": []\".",
                            null);
                }
            } catch (IOException e) {
                // The project reports a file that it cannot read.
            }
        }
    }

    private Optional<SqlDialect> earlierDialect() {
        return format < ProjectFormat.CURRENT ? EarlierFiles.load().dialect(format) : Optional.empty();
    }

    /** Changes nothing, so a standby can call it. */
    void requirePossible() {
        List<Edit> edits = allEdits();
        if (!edits.stream().allMatch(ProjectUpgrade::isPossible)) {
            throw impossible(edits, null);
        }
    }

    /** No other process may run the project. */
    void apply(Consumer<String> notices) {
        apply(allEdits(), notices);
    }

    /** For a folder whose SQL files need not belong together. */
    void applyToSettings(Consumer<String> notices) {
        apply(settingsEdit().stream().toList(), notices);
    }

    private void apply(List<Edit> edits, Consumer<String> notices) {
        if (!edits.stream().allMatch(ProjectUpgrade::isPossible)) {
            throw impossible(edits, null);
        }
        for (int i = 0; i < edits.size(); i++) {
            Edit edit = edits.get(i);
            try {
                write(edit.file(), edit.after());
            } catch (IOException e) {
                throw impossible(edits.subList(i, edits.size()), e);
            }
            notices.accept("Upgraded " + edit.file() + ", so that the project keeps its meaning in this release: "
                    + edit.describe("removed", "added") + ". Commit that file.");
        }
    }

    private List<Edit> allEdits() {
        requireKnownStrings();
        List<Edit> edits = new ArrayList<>(settingsEdit().stream().toList());
        if (format < ProjectFormat.CURRENT) {
            EarlierFiles earlier = EarlierFiles.load();
            for (Path file : sqlFiles()) {
                try {
                    String before = Files.readString(file);
                    String after = earlier.withoutRetiredOptions(before);
                    if (!after.equals(before)) {
                        edits.add(new Edit(file, before, after, List.of()));
                    }
                } catch (IOException e) {
                    // The project reports a file that it cannot read.
                }
            }
        }
        return edits;
    }

    private List<Path> sqlFiles() {
        try {
            return ProjectFiles.list(folder);
        } catch (IOException e) {
            return List.of(); // as above
        }
    }

    private Optional<Edit> settingsEdit() {
        if (format == ProjectFormat.CURRENT) {
            return Optional.empty();
        }
        String before = Settings.text(folder);
        String after = EarlierFiles.load().withoutRetiredSettings(before, Settings.keys(command()));
        List<String> added = new ArrayList<>();
        if (named == null && !names(folder, after, KEY)) {
            earlierDialect().ifPresent(dialect -> added.add(KEY + ": " + dialect));
        }
        List<String> strings = jsonStrings().tables();
        if (namedStrings == null && !strings.isEmpty() && !names(folder, after, STRINGS)) {
            added.add(strings.stream()
                    .map(name -> "'" + name.replace("'", "''") + "'")
                    .collect(Collectors.joining(", ", STRINGS + ": [", "]")));
        }
        if (!added.isEmpty()) {
            String end = before.contains("\r\n") ? "\r\n" : "\n";
            String kept = after.strip().equals("{}") ? "" : after;
            after = kept + (kept.isEmpty() || kept.endsWith("\n") ? "" : end) + String.join(end, added) + end;
        }
        return after.equals(before)
                ? Optional.empty()
                : Optional.of(new Edit(Settings.file(folder), before, after, added));
    }

    private static CommandSpec command() {
        return CommandSpec.forAnnotatedObject(new UpCommand());
    }

    private static boolean names(Path folder, String text, String key) {
        return Settings.read(command(), folder, text, Map.of(), warning -> {}).has(key);
    }

    /** A line cannot be appended to YAML of every style. */
    private static boolean isPossible(Edit edit) {
        Path folder = edit.file().toAbsolutePath().resolveSibling("");
        try {
            return Files.isWritable(Files.exists(edit.file()) ? edit.file() : folder)
                    && edit.added().stream()
                            .allMatch(line -> names(folder, edit.after(), line.substring(0, line.indexOf(':'))));
        } catch (MillraceException e) {
            return false;
        }
    }

    /** Keeps a link, and the permissions of a file that may have passwords. */
    private static void write(Path file, String text) throws IOException {
        PosixFileAttributeView posix = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        if (posix == null || !Files.exists(file)) {
            AtomicFile.write(file, text);
            return;
        }
        Set<PosixFilePermission> permissions = posix.readAttributes().permissions();
        AtomicFile.writeOwnerOnly(file.toRealPath(), text);
        posix.setPermissions(permissions);
    }

    private MillraceException impossible(List<Edit> edits, @Nullable IOException cause) {
        return new MillraceException(
                ErrorCode.USAGE,
                "An earlier release has run this project, and its files need an edit that Millrace cannot make",
                edits.stream()
                                .map(edit -> "In " + edit.file() + ", " + edit.describe("remove", "add") + ". ")
                                .collect(Collectors.joining())
                        + "Then start again.",
                cause);
    }
}
