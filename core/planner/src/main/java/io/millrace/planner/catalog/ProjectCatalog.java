package io.millrace.planner.catalog;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.functions.FunctionFolder;
import io.millrace.planner.names.ProjectNames;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.Directive;
import io.millrace.planner.text.EditableSyntax;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import io.millrace.planner.text.StatementNames.Mention;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The SQL files of a project at one moment: what they define, and the pipelines that they make. Immutable, and made without Flink's
 * planner; {@link ProjectPlanner} plans the pipelines. An error in one file does not keep the others from being read.
 */
public final class ProjectCatalog {
    private final List<ProjectFile> files;
    private final FunctionFolder functions;
    private final List<ProjectFile> pythonFiles = new ArrayList<>();
    private final Map<String, String> variables;
    private final Options options;
    private final ProjectNames names;
    private final Definitions definitions = new Definitions();
    private final List<Pipeline> pipelines;
    private @Nullable ReadDefinitions forReads;
    private final Map<String, Pipeline> byName = new HashMap<>();

    /** By the name of a table, those of the pipelines that fill it. */
    private final Map<String, Set<String>> writers = new HashMap<>();

    /** By pipeline: the maintained tables whose queries it computes itself. */
    private final Map<String, Set<String>> inlined;

    /** By table. They are asked for several times a second while a view loads. */
    private final Map<String, Derivation> derivations = new ConcurrentHashMap<>();

    /**
     * @param runFolders subfolders whose files run like those at the top; {@code .} means all
     * @param staysOnePipeline whether a file keeps running as one pipeline because its state was computed that way
     * @param stored the versions that have state. A statement keeps their pipeline when it joins another one's file
     */
    public record Options(
            List<String> runFolders, Predicate<ProjectFile> staysOnePipeline, List<StoredVersion> stored) {
        public static final Options DEFAULT = new Options(List.of(), file -> false);

        /** Without stored state. */
        public Options(List<String> runFolders, Predicate<ProjectFile> staysOnePipeline) {
            this(runFolders, staysOnePipeline, List.of());
        }

        boolean runs(ProjectFile file) {
            return !file.isInSubfolder()
                    || runFolders.stream()
                            .map(folder -> folder.replaceAll("^\\./|/+$", ""))
                            .anyMatch(
                                    folder -> folder.equals(".") || file.path().startsWith(folder + "/"));
        }
    }

    /**
     * A version of a pipeline that has state.
     *
     * @param file the name of the file that had its statements when it last ran
     * @param tables the names of those that it was the last to write
     * @param sql see {@link io.millrace.planner.result.PlannedScript#sql}
     */
    public record StoredVersion(String pipeline, boolean isCurrent, String file, Set<String> tables, String sql) {}

    public ProjectCatalog(List<ProjectFile> files, Map<String, String> variables, Options options) {
        this(files, FunctionFolder.NONE, variables, options);
    }

    public ProjectCatalog(
            List<ProjectFile> files, FunctionFolder functions, Map<String, String> variables, Options options) {
        this(files, functions, variables, options, Map.of());
    }

    private ProjectCatalog(
            List<ProjectFile> files,
            FunctionFolder functions,
            Map<String, String> variables,
            Options options,
            Map<String, Set<String>> inlined) {
        this.inlined = Map.copyOf(inlined);
        this.names = ProjectNames.of(
                files.stream().map(file -> file.asWritten().statements()).toList());
        this.files = files.stream()
                .map(file -> file.asWritten().resolvedBy(names, functions))
                .toList();
        this.variables = Map.copyOf(variables);
        this.options = options;
        for (ProjectFile file : this.files) {
            if (file.script() != null) {
                definitions.add(file.script(), isInUse(file), options.runs(file));
            }
        }
        this.functions = functions;
        functions.declarations().forEach((path, script) -> {
            pythonFiles.add(ProjectFile.of(path, script));
            definitions.add(script, true);
        });
        this.pipelines = PipelineLayout.of(this.files, definitions, options);
        for (Pipeline pipeline : pipelines) {
            byName.putIfAbsent(pipeline.name(), pipeline);
            for (String table : pipeline.writes()) {
                writers.computeIfAbsent(table, unused -> new HashSet<>()).add(pipeline.name());
            }
        }
    }

    /** Reads the files that {@link ProjectFiles#list} finds. */
    public static ProjectCatalog read(Path folder, Map<String, String> variables) {
        return read(folder, variables, Options.DEFAULT);
    }

    public static ProjectCatalog read(Path folder, Map<String, String> variables, Options options) {
        List<ProjectFile> files = new ArrayList<>();
        try {
            for (Path file : ProjectFiles.list(folder)) {
                files.add(ProjectFile.read(ProjectFiles.relative(folder, file), () -> SqlFile.read(file), variables));
            }
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The folder " + folder + " cannot be read: " + e,
                    "Name a folder with SQL files.",
                    e);
        }
        return new ProjectCatalog(files, FunctionFolder.of(folder), variables, options);
    }

    private boolean isInUse(ProjectFile file) {
        return file.statements().stream()
                .filter(statement -> statement.kind().fillsTables())
                .allMatch(statement -> PipelineLayout.runsUnasked(file, statement, options));
    }

    public List<ProjectFile> files() {
        return files;
    }

    /** Whether a file is at the top of the project, or in one of the run folders. */
    public boolean runs(ProjectFile file) {
        return options.runs(file);
    }

    public ProjectNames names() {
        return names;
    }

    public synchronized ReadDefinitions forReads() {
        if (forReads == null) {
            forReads = new ReadDefinitions(
                    definitions,
                    files.stream()
                            .flatMap(file -> file.statements().stream())
                            .filter(statement -> statement.kind() == StatementKind.SET
                                    && statement.option(SqlDialect.KEY).isEmpty())
                            .map(SqlStatement::file)
                            .collect(Collectors.toSet()));
        }
        return forReads;
    }

    /** The {@code IMPORT FOREIGN SCHEMA} statements of the files that have no error. */
    public Map<SqlStatement, Directive.ImportSchema> imports() {
        Map<SqlStatement, Directive.ImportSchema> found = new LinkedHashMap<>();
        files.stream()
                .filter(file -> file.error() == null)
                .flatMap(file -> file.directives().stream())
                .forEach(statement -> {
                    if (statement.directive().orElseThrow() instanceof Directive.ImportSchema schema) {
                        found.put(statement, schema);
                    }
                });
        return found;
    }

    /** The names that other files than this one define. In subfolders that do not run, what may be a database's migration does not count. */
    public Set<StatementNames.Name> definedOutside(String path) {
        return files.stream()
                .filter(file -> !file.path().equals(path) && isInUse(file))
                .flatMap(file -> file.statements().stream()
                        .filter(statement -> options.runs(file)
                                || !(EditableSyntax.isPlainTable(statement)
                                        || statement.kind() == StatementKind.CREATE_TYPE)))
                .filter(statement -> statement.head().creates())
                .flatMap(statement -> StatementNames.subject(statement).stream())
                .map(Mention::name)
                .collect(Collectors.toSet());
    }

    public Definitions definitions() {
        return definitions;
    }

    Map<String, String> variables() {
        return variables;
    }

    /** All pipelines, each after those whose maintained tables it reads by name. */
    public List<Pipeline> pipelines() {
        return pipelines;
    }

    public Optional<Pipeline> pipeline(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** The names of the pipelines that fill a table. */
    public Set<String> writersOf(String table) {
        return Set.copyOf(writers.getOrDefault(table, Set.of()));
    }

    /** The files in subfolders with statements that would write somewhere, and do not run. */
    public List<ProjectFile> notRun() {
        return files.stream()
                .filter(file -> file.statements().stream()
                        .anyMatch(statement -> statement.kind().fillsTables()
                                && writerOf(statement).isEmpty()))
                .toList();
    }

    /** The same project with a file added or replaced. */
    public ProjectCatalog with(ProjectFile file) {
        return with(List.of(file));
    }

    /** The same for several. Of two with one path, the last counts. */
    public ProjectCatalog with(List<ProjectFile> changed) {
        Map<String, ProjectFile> all = new TreeMap<>();
        Stream.concat(files.stream(), changed.stream()).forEach(file -> all.put(file.path(), file));
        return new ProjectCatalog(List.copyOf(all.values()), functions, variables, options, inlined);
    }

    /** The same project as if these plain views were materialized. */
    public ProjectCatalog withMaterialized(Set<String> views) {
        return new ProjectCatalog(
                files.stream().map(file -> file.withMaterialized(views)).toList(),
                functions,
                variables,
                options,
                inlined);
    }

    /** The same project with a pipeline that uses these maintained tables as plain views. Those that cannot be views are still read. */
    public ProjectCatalog withInlined(String pipeline, Set<String> tables) {
        Map<String, Set<String>> all = new HashMap<>(inlined);
        all.put(pipeline, Set.copyOf(tables));
        return new ProjectCatalog(files, functions, variables, options, all);
    }

    /**
     * The names that a pipeline uses, directly or through views.
     *
     * @param maintained the tables of other pipelines
     * @param tables all other tables, including its sinks
     */
    public record Inputs(Set<String> maintained, Set<String> views, Set<String> tables) {}

    /**
     * @param asViews maintained tables to look through
     * @throws MillraceException if a name is ambiguous, or a file cannot be read
     */
    public Inputs inputsOf(Pipeline pipeline, Set<String> asViews) {
        ScriptBuilder script = new ScriptBuilder(definitions, pipeline.statements()).inlining(asViews);
        pipeline.statements().forEach(script::add);
        Function<StatementKind, Set<String>> ofKind = kind -> script.statements().stream()
                .filter(statement ->
                        statement.kind() == kind && !pipeline.statements().contains(statement))
                .flatMap(statement -> statement.definedName().stream())
                .collect(Collectors.toCollection(TreeSet::new));
        return new Inputs(
                ofKind.apply(StatementKind.CREATE_TABLE_AS),
                ofKind.apply(StatementKind.CREATE_VIEW),
                ofKind.apply(StatementKind.CREATE_TABLE));
    }

    public ProjectFile fileOf(Definition definition) {
        return Stream.concat(files.stream(), pythonFiles.stream())
                .filter(each -> each.source().equals(definition.file()))
                .findFirst()
                .orElseThrow();
    }

    /** The places where statements use a table or view. */
    public List<Mention> usesOf(Definition definition) {
        List<Mention> uses = new ArrayList<>();
        for (ProjectFile file : files) {
            file.statements().stream()
                    .takeWhile(statement -> !Definitions.leavesDefaultDatabase(statement))
                    .flatMap(statement -> StatementNames.used(statement).stream())
                    .filter(use -> use.name().equals(definition.place().name()) && means(use, definition))
                    .forEach(uses::add);
        }
        return uses;
    }

    private boolean means(Mention use, Definition definition) {
        try {
            return definitions.resolve(use).filter(definition::isSameAs).isPresent();
        } catch (SqlError e) {
            return true; // it is one of several candidates
        }
    }

    /**
     * The editable tables that exist: those that a pipeline reads, and those in files that run, unless they only serve as templates or
     * their name also means something else. A name occurs more than once if its definitions differ.
     */
    public List<Definition> editableTables() {
        List<Definition> all = definitions.relations();
        Set<SqlStatement> read = new HashSet<>();
        if (all.stream().anyMatch(Definition::isEditable)) {
            pipelines.forEach(pipeline -> read.addAll(editableReadBy(pipeline)));
        }
        List<Definition> found = new ArrayList<>();
        for (Definition table : all) {
            if (table.isEditable()
                    && (read.contains(table.create()) || standsAlone(table, all))
                    && found.stream().noneMatch(table::isSameAs)) {
                found.add(table);
            }
        }
        return found;
    }

    private boolean standsAlone(Definition table, List<Definition> all) {
        List<Mention> uses = usesOf(table);
        return options.runs(fileOf(table))
                && !table.isWritten()
                && (uses.isEmpty() || !uses.stream().allMatch(EditableSyntax::isTemplate))
                && all.stream()
                        .noneMatch(other -> other.isInUse()
                                && !other.isEditable()
                                && other.place().name().equals(table.place().name()));
    }

    /** The definitions of the editable tables that a pipeline reads. */
    public Set<SqlStatement> editableReadBy(Pipeline pipeline) {
        try {
            return pipeline.statements().isEmpty()
                    ? Set.of()
                    : EditableSyntax.usedIn(outline(pipeline).statements());
        } catch (MillraceException e) {
            return Set.of(); // it is reported when the pipeline is planned
        }
    }

    /** The pipeline that runs a statement. */
    public Optional<Pipeline> writerOf(SqlStatement statement) {
        return pipelines.stream()
                .filter(each -> each.statements().contains(statement))
                .findFirst();
    }

    /**
     * A value that changes whenever the pipeline may get another plan or another error: its statements, and the files that it depends
     * on.
     */
    public Set<Object> fingerprint(Pipeline pipeline) {
        Set<Object> parts = new LinkedHashSet<>();
        addFingerprint(pipeline, parts);
        return parts;
    }

    /**
     * What the rows of a table are computed by, through all layers.
     *
     * @param statements their texts, without the other statements of their files
     */
    public record Derivation(Set<String> pipelines, List<String> statements) {}

    public Derivation derivationOf(String table) {
        return derivations.computeIfAbsent(table, name -> {
            Derivation found = new Derivation(new LinkedHashSet<>(), new ArrayList<>());
            addDerivation(name, found);
            return new Derivation(Collections.unmodifiableSet(found.pipelines), List.copyOf(found.statements));
        });
    }

    private void addDerivation(String table, Derivation found) {
        for (String name : new TreeSet<>(writersOf(table))) {
            Pipeline writer = pipeline(name).orElse(null);
            if (writer == null || !found.pipelines().add(name)) {
                continue;
            }
            try {
                outline(writer)
                        .statements()
                        .forEach(statement -> found.statements().add(statement.fingerprint()));
                Inputs inputs = inputsOf(writer, Set.of());
                Stream.concat(inputs.maintained().stream(), inputs.tables().stream())
                        .sorted()
                        .forEach(input -> addDerivation(input, found));
            } catch (MillraceException e) {
                found.statements().add(String.valueOf(e.getMessage()));
            }
        }
    }

    private void addFingerprint(Pipeline pipeline, Set<Object> parts) {
        if (!parts.add(List.of(
                pipeline.name(),
                inlined.getOrDefault(pipeline.name(), Set.of()),
                pipeline.file().source(),
                pipeline.statements().stream().map(SqlStatement::position).toList()))) {
            return;
        }
        try {
            ScriptBuilder script = outline(pipeline);
            script.statements().forEach(statement -> parts.addAll(List.of(statement.file(), statement.fingerprint())));
            // A view that no statement uses is in the script only while the table that it reads is missing.
            script.unresolved().forEach(use -> parts.add(use.name()));
            script.upstream()
                    .forEach(table -> writerOf(table.create()).ifPresent(writer -> addFingerprint(writer, parts)));
        } catch (MillraceException e) {
            parts.add(String.valueOf(e.getMessage()));
        }
    }

    /** The statements of a pipeline, with all that they use. */
    ScriptBuilder outline(Pipeline pipeline) {
        MillraceException error = pipeline.file().error();
        if (error != null) {
            throw error;
        }
        ScriptBuilder script = new ScriptBuilder(definitions, pipeline.statements())
                .inlining(inlined.getOrDefault(pipeline.name(), Set.of()));
        boolean hasAllOfFile = pipeline.file().statements().stream()
                .allMatch(statement ->
                        !statement.kind().fillsTables() || pipeline.statements().contains(statement));
        for (SqlStatement statement : pipeline.file().statements()) {
            boolean isIncluded = statement.kind().fillsTables()
                    ? pipeline.statements().contains(statement)
                    : isKept(statement, pipeline, hasAllOfFile);
            if (isIncluded) {
                script.add(statement);
            }
        }
        requireReadable(script.unresolved());
        return script;
    }

    /** Whether a statement that fills no table belongs to a pipeline of its file even if nothing uses it. */
    private boolean isKept(SqlStatement statement, Pipeline pipeline, boolean hasAllOfFile) {
        Optional<Mention> subject = StatementNames.subject(statement);
        if (subject.isEmpty()) {
            return true;
        }
        if (!hasAllOfFile) {
            // The index has only what the file leaves defined in the default database.
            return definitions
                    .resolve(subject.get())
                    .filter(known -> known.statements().contains(statement))
                    .isEmpty();
        }
        // A view or function over another pipeline's table may be meant for other files; keeping it could close a
        // cycle.
        ScriptBuilder alone = new ScriptBuilder(definitions, pipeline.statements());
        try {
            alone.add(statement);
        } catch (SqlError e) {
            return true;
        }
        return (statement.kind() != StatementKind.CREATE_VIEW && statement.kind() != StatementKind.CREATE_FUNCTION)
                || alone.upstream().isEmpty();
    }

    /** A name that seems undefined may be defined in a file that cannot be read, whose error is then the one to fix. */
    void requireReadable(List<Mention> unresolved) {
        for (Mention use : unresolved) {
            MillraceException error = errorHiding(use.name().text());
            if (error != null) {
                throw error;
            }
        }
    }

    /** Whether a file that cannot be read seems to define a name. */
    public boolean mayBeInUnreadableFile(String name) {
        return errorHiding(name) != null;
    }

    private @Nullable MillraceException errorHiding(String name) {
        Pattern definition = Pattern.compile("(?i:TABLE|VIEW|MODEL|EXISTS)\\s+`?" + Pattern.quote(name) + "(?!\\w)");
        for (ProjectFile file : files) {
            MillraceException error = file.error();
            if (error != null && definition.matcher(file.source().text()).find()) {
                return error;
            }
        }
        return null;
    }

    /** The pipeline that computes a table, also if it is in a subfolder that does not run. */
    Pipeline source(Definition table) {
        return writerOf(table.create()).orElseGet(() -> {
            return new Pipeline(table.place().name().text(), fileOf(table), List.of(table.create()), true);
        });
    }
}
