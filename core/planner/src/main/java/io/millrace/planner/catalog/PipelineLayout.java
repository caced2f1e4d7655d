package io.millrace.planner.catalog;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides which statements of a project run, and which of them share a pipeline. */
final class PipelineLayout {
    private final List<ProjectFile> files;
    private final Definitions definitions;
    private final ProjectCatalog.Options options;
    private final Map<SqlStatement, ProjectFile> fileOf = new HashMap<>();

    /** For each statement that runs, in dependency order: the statements whose results it reads. */
    private final Map<SqlStatement, List<SqlStatement>> inputs = new LinkedHashMap<>();

    /** Each statement is compared with all others. */
    private final IdentityHashMap<SqlStatement, Set<String>> written = new IdentityHashMap<>();

    /** The statements that share a pipeline; one list for all of them. */
    private final Map<SqlStatement, List<SqlStatement>> groupOf = new HashMap<>();

    private final Map<ProjectFile, List<SqlStatement>> fileGroups = new HashMap<>();
    /** For the statements that have joined another pipeline's file: the pipeline that has their state. */
    private final Map<SqlStatement, String> keptIn = new HashMap<>();

    private final Set<SqlStatement> seen = new HashSet<>();

    private PipelineLayout(List<ProjectFile> files, Definitions definitions, ProjectCatalog.Options options) {
        this.files = files;
        this.definitions = definitions;
        this.options = options;
        files.forEach(file -> file.statements().forEach(statement -> fileOf.put(statement, file)));
    }

    /** The pipelines, each after those whose tables it reads. */
    static List<Pipeline> of(List<ProjectFile> files, Definitions definitions, ProjectCatalog.Options options) {
        PipelineLayout layout = new PipelineLayout(files, definitions, options);
        for (ProjectFile file : files) {
            for (SqlStatement statement : file.statements()) {
                if (runsUnasked(file, statement, options)) {
                    layout.start(statement);
                }
            }
        }
        layout.inputs.keySet().forEach(layout::assign);
        files.forEach(layout::keepStoredPipelines);
        return layout.pipelines();
    }

    /** Whether a statement runs even if nothing reads its result. */
    static boolean runsUnasked(ProjectFile file, SqlStatement statement, ProjectCatalog.Options options) {
        return statement.kind().fillsTables()
                && (options.runs(file) || (statement.isMaterialized() && writesOnlyItsOwnTable(statement)));
    }

    private static boolean writesOnlyItsOwnTable(SqlStatement statement) {
        return List.of("connector", "topic", "alert", "properties.bootstrap.servers").stream()
                .allMatch(key -> statement.option(key).isEmpty());
    }

    private void start(SqlStatement statement) {
        if (!seen.add(statement)) {
            return;
        }
        List<SqlStatement> read = new ArrayList<>();
        for (Definition table : upstream(statement)) {
            if (options.runs(fileOf(table.create())) || writesOnlyItsOwnTable(table.create())) {
                start(table.create());
            }
            if (inputs.containsKey(table.create())) {
                read.add(table.create());
            }
        }
        inputs.put(statement, read);
    }

    private List<Definition> upstream(SqlStatement statement) {
        ScriptBuilder builder = new ScriptBuilder(definitions, List.of(statement));
        try {
            fileOf(statement).statements().stream()
                    .takeWhile(earlier -> !earlier.equals(statement))
                    .filter(Definitions::leavesDefaultDatabase)
                    .forEach(builder::add);
            builder.add(statement);
        } catch (SqlError e) {
            // It is reported when the statement is planned.
        }
        return builder.upstream().stream().filter(Definition::isMaintained).toList();
    }

    private ProjectFile fileOf(SqlStatement statement) {
        return Objects.requireNonNull(fileOf.get(statement));
    }

    private void assign(SqlStatement statement) {
        ProjectFile file = fileOf(statement);
        List<SqlStatement> shared = fileGroups.computeIfAbsent(file, added -> new ArrayList<>());
        boolean isSeparate = statement.isMaterialized()
                || !options.runs(file)
                || dependsOn(List.of(statement), shared, new HashSet<>());
        boolean joins = !isSeparate || options.staysOnePipeline().test(file) || !hasName(statement);
        List<SqlStatement> group = joins ? shared : new ArrayList<>();
        group.add(statement);
        groupOf.put(statement, group);
    }

    /** The states of several pipelines cannot become one, so a file whose statements come from several keeps them apart. */
    private void keepStoredPipelines(ProjectFile file) {
        List<SqlStatement> shared = fileGroups.get(file);
        if (shared == null) {
            return;
        }
        String own = ProjectFiles.pipelineName(file.path());
        Map<String, List<SqlStatement>> byWriter = new LinkedHashMap<>();
        for (SqlStatement statement : shared) {
            lastWriter(statement, own)
                    .or(() -> writerUnderAnotherName(statement))
                    .ifPresent(writer -> byWriter.computeIfAbsent(writer, added -> new ArrayList<>())
                            .add(statement));
        }
        // A pipeline takes the name of its file when it has moved there, and not when that name becomes free.
        boolean hasOwn = byWriter.containsKey(own)
                || options.stored().stream()
                        .anyMatch(version -> version.isCurrent()
                                && (version.pipeline().equals(own)
                                        || (byWriter.containsKey(version.pipeline())
                                                && version.file()
                                                        .equals(file.source().name()))));
        byWriter.remove(
                hasOwn
                        ? own
                        : byWriter.entrySet().stream()
                                .max(Comparator.comparingInt(
                                        group -> group.getValue().size()))
                                .map(Map.Entry::getKey)
                                .orElse(own));
        byWriter.forEach((writer, group) -> {
            shared.removeAll(group);
            for (SqlStatement statement : group) {
                groupOf.put(statement, group);
                keptIn.put(statement, writer);
            }
        });
    }

    private Optional<String> lastWriter(SqlStatement statement, String own) {
        Set<String> tables = written(statement);
        List<ProjectFile> others = inputs.keySet().stream()
                .filter(other -> !Collections.disjoint(written(other), tables))
                .map(this::fileOf)
                .filter(file -> !file.equals(fileOf(statement)))
                .toList();
        return options.stored().stream()
                .filter(version -> !Collections.disjoint(version.tables(), tables))
                // Several pipelines may write to one sink.
                .filter(version -> version.pipeline().equals(own)
                        || others.isEmpty()
                        || (version.sql().contains(statement.words())
                                && others.stream()
                                        .noneMatch(file -> ProjectFiles.pipelineName(file.path())
                                                .equals(version.pipeline()))))
                .min(Comparator.comparing((ProjectCatalog.StoredVersion version) -> !version.isCurrent())
                        .thenComparing(version -> !version.pipeline().equals(own)))
                .map(ProjectCatalog.StoredVersion::pipeline);
    }

    /** The pipeline that computes the same query for a table that the files no longer have. */
    private Optional<String> writerUnderAnotherName(SqlStatement statement) {
        String firstWord = statement.kind() == StatementKind.CREATE_TABLE_AS ? "AS" : "SELECT";
        String query = statement.tokens().stream()
                .dropWhile(token -> !token.is(firstWord))
                .map(Token::text)
                .collect(Collectors.joining(" "));
        if (query.isEmpty()) {
            return Optional.empty();
        }
        Set<String> defined = inputs.keySet().stream()
                .flatMap(other -> written(other).stream())
                .collect(Collectors.toSet());
        return options.stored().stream()
                .filter(version -> version.isCurrent() && !defined.containsAll(version.tables()))
                .filter(version -> (version.sql() + ";").contains(query + ";"))
                .map(ProjectCatalog.StoredVersion::pipeline)
                .findFirst();
    }

    private Set<String> written(SqlStatement statement) {
        return written.computeIfAbsent(
                statement,
                unknown -> StatementNames.written(statement).stream()
                        .map(table -> table.name().text())
                        .collect(Collectors.toUnmodifiableSet()));
    }

    private static boolean hasName(SqlStatement statement) {
        return !StatementNames.written(statement).isEmpty();
    }

    /** Whether a group reads, directly or through other groups, a result of {@code target}. */
    private boolean dependsOn(List<SqlStatement> group, List<SqlStatement> target, Set<SqlStatement> visited) {
        for (SqlStatement member : group) {
            for (SqlStatement input : inputs.getOrDefault(member, List.of())) {
                if (target.contains(input) || (visited.add(input) && dependsOn(groupOf(input), target, visited))) {
                    return true;
                }
            }
        }
        return false;
    }

    private List<SqlStatement> groupOf(SqlStatement statement) {
        return groupOf.getOrDefault(statement, List.of());
    }

    private List<Pipeline> pipelines() {
        Set<List<SqlStatement>> groups = new LinkedHashSet<>();
        Set<SqlStatement> visited = new HashSet<>();
        inputs.keySet().forEach(statement -> order(statement, visited, groups));
        Set<String> taken = new HashSet<>();
        fileGroups.forEach((file, group) -> {
            if (!group.isEmpty()) {
                taken.add(ProjectFiles.pipelineName(file.path()));
            }
        });
        List<Pipeline> pipelines = new ArrayList<>();
        groups.forEach(group -> pipelines.add(pipeline(group, taken)));
        for (ProjectFile file : files) {
            if (options.runs(file)
                    && pipelines.stream().noneMatch(pipeline -> pipeline.file().equals(file))) {
                String name = ProjectFiles.pipelineName(file.path());
                pipelines.add(new Pipeline(
                        taken.add(name) ? name : unique(name + ProjectFiles.ENDING, taken), file, List.of(), false));
            }
        }
        return pipelines;
    }

    private void order(SqlStatement statement, Set<SqlStatement> visited, Set<List<SqlStatement>> groups) {
        List<SqlStatement> group = groupOf(statement);
        if (visited.addAll(group)) {
            group.forEach(
                    member -> inputs.getOrDefault(member, List.of()).forEach(input -> order(input, visited, groups)));
            groups.add(group);
        }
    }

    private Pipeline pipeline(List<SqlStatement> group, Set<String> taken) {
        ProjectFile file = fileOf(group.get(0));
        String name = ProjectFiles.pipelineName(file.path());
        String kept = keptIn.get(group.get(0));
        if (kept != null && taken.add(kept)) {
            name = kept;
        } else if (!group.equals(fileGroups.get(file))) {
            // The name is used for a folder and in URLs.
            String table = StatementNames.written(group.get(0))
                    .get(0)
                    .name()
                    .text()
                    .replaceAll("[^\\p{L}\\p{N}_.-]|^\\.|\\.$", "_");
            name = taken.add(table) ? table : unique(name + "." + table, taken);
        }
        List<SqlStatement> inFileOrder =
                file.statements().stream().filter(group::contains).toList();
        return new Pipeline(name, file, inFileOrder, !options.runs(file));
    }

    private static String unique(String name, Set<String> taken) {
        String candidate = name;
        for (int n = 2; !taken.add(candidate); n++) {
            candidate = name + "." + n;
        }
        return candidate;
    }
}
