package io.millrace.upgrade;

import io.millrace.app.pipeline.EarlierFiles;
import io.millrace.app.pipeline.ProjectUpgrade;
import io.millrace.base.AtomicFile;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.text.SqlDialect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The edits that {@link NameDialect} makes in a project's files. Each is safe to repeat, and the data gets its new format only after all of them. */
record FileEdits(ProjectUpgrade project) implements EarlierFiles.Edits {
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

    @Override
    public SqlDialect dialect() {
        return SqlDialect.FLINK;
    }

    @Override
    public List<String> jsonStrings() {
        ProjectUpgrade.Plans plans = project.plans();
        return plans == null ? List.of() : plans.read(NameDialect::jsonStrings);
    }

    /** If the only plans are in the jars of jobs, a guess could change the bytes of a sink. */
    private void requireKnownStrings() {
        if (project.namedStrings() != null
                || project.plans() != null
                || names(NameDialect.withoutRetired(project.settings().text()), STRINGS)) {
            return;
        }
        for (Path file : sqlFiles()) {
            try {
                if (NameDialect.mayHaveJsonStrings(project.settings().text(), Files.readString(file))) {
                    throw new MillraceException(
                            ErrorCode.USAGE,
                            "An earlier release has run this project elsewhere, and may have read or written the json columns in "
                                    + file + " as strings",
                            "In " + project.settings().path()
                                    + ", list the JSON sources and sinks with such columns as \""
                                    + STRINGS + ": [a, b]\". If the project had \"client-types: postgres\", write \""
                                    + STRINGS + ": []\".",
                            null);
                }
            } catch (IOException e) {
                // The project reports a file that it cannot read.
            }
        }
    }

    @Override
    public void requirePossible() {
        List<Edit> edits = allEdits();
        if (!edits.stream().allMatch(this::isPossible)) {
            throw impossible(edits, null);
        }
    }

    @Override
    public void apply(Consumer<String> notices) {
        apply(allEdits(), notices);
    }

    @Override
    public void applyToSettings(Consumer<String> notices) {
        apply(settingsEdit().stream().toList(), notices);
    }

    private void apply(List<Edit> edits, Consumer<String> notices) {
        if (!edits.stream().allMatch(this::isPossible)) {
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

        for (Path file : sqlFiles()) {
            try {
                String before = Files.readString(file);
                String after = NameDialect.withoutRetiredOptions(before);
                if (!after.equals(before)) {
                    edits.add(new Edit(file, before, after, List.of()));
                }
            } catch (IOException e) {
                // The project reports a file that it cannot read.
            }
        }
        return edits;
    }

    private List<Path> sqlFiles() {
        try {
            return ProjectFiles.list(project.folder());
        } catch (IOException e) {
            return List.of(); // as above
        }
    }

    private Optional<Edit> settingsEdit() {
        String before = project.settings().text();
        String after = NameDialect.withoutRetired(before);
        List<String> added = new ArrayList<>();
        if (project.named() == null && !names(after, KEY)) {
            added.add(KEY + ": " + dialect());
        }
        List<String> strings = project.namedStrings() == null ? jsonStrings() : List.of();
        if (!strings.isEmpty() && !names(after, STRINGS)) {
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
                : Optional.of(new Edit(project.settings().path(), before, after, added));
    }

    private boolean names(String text, String key) {
        return project.settings().hasKey().test(text, key);
    }

    /** A line cannot be appended to YAML of every style. */
    private boolean isPossible(Edit edit) {
        Path folder = edit.file().toAbsolutePath().resolveSibling("");
        try {
            return Files.isWritable(Files.exists(edit.file()) ? edit.file() : folder)
                    && edit.added().stream()
                            .allMatch(line -> names(edit.after(), line.substring(0, line.indexOf(':'))));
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
