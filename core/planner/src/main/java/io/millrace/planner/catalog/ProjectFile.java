package io.millrace.planner.catalog;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.functions.FunctionFolder;
import io.millrace.planner.names.ProjectNames;
import io.millrace.planner.text.Directive;
import io.millrace.planner.text.FileSchema;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One SQL file of a project, cut into statements, or the reason why it cannot be. */
public final class ProjectFile {
    private final String path;
    private final SqlFile source;
    private final @Nullable Script script;
    private final @Nullable MillraceException error;

    /** The file before its names were resolved; null if this is that. */
    private final @Nullable ProjectFile written;

    /** Kept so that statements stay the same objects from one catalog to the next. */
    private volatile @Nullable Resolved resolved;

    private volatile @Nullable FileSchema schema;

    private record Resolved(ProjectNames names, FunctionFolder functions, ProjectFile file) {}

    private ProjectFile(
            String path,
            SqlFile source,
            @Nullable Script script,
            @Nullable MillraceException error,
            @Nullable ProjectFile written) {
        this.path = path;
        this.source = source;
        this.script = script;
        this.error = error;
        this.written = written;
        this.schema = written == null || script == null ? null : written.schema;
    }

    /**
     * @param path within the project, with forward slashes
     * @param reader gives the text, or throws why it cannot
     */
    public static ProjectFile read(String path, Supplier<SqlFile> reader, Map<String, String> variables) {
        SqlFile source = new SqlFile(path, "");
        try {
            source = reader.get();
            if (ProjectFiles.isMisnamed(path)) {
                throw new MillraceException(
                        ErrorCode.USAGE,
                        "The file '" + path + "' does not run, so its policies and privileges do not apply",
                        "Rename it so that it ends with " + ProjectFiles.ENDING + ", in lower case.",
                        null);
            }
            FileSchema schema = FileSchema.read(source, variables);
            ProjectFile file = of(path, new Script(List.of(source), variables, schema.statements()));
            file.schema = schema;
            return file;
        } catch (MillraceException e) {
            return new ProjectFile(path, source, null, e, null);
        }
    }

    /** @throws SqlError for a malformed {@link Directive} */
    static ProjectFile of(String path, Script script) {
        script.statements().forEach(SqlStatement::directive);
        return new ProjectFile(path, script.files().get(0), script, null, null);
    }

    ProjectFile asWritten() {
        return written == null ? this : written;
    }

    /** Its statements that are a {@link Directive}, which the {@link #script} of a catalog's file lacks. */
    public List<SqlStatement> directives() {
        return asWritten().statements().stream()
                .filter(statement -> statement.directive().isPresent())
                .toList();
    }

    /** The value that {@code SET} has given an option where one of its statements begins. */
    public Optional<String> optionAt(SqlStatement statement, String key) {
        Optional<String> value = Optional.empty();
        for (SqlStatement earlier : asWritten().statements()) {
            if (earlier.position().offset() >= statement.position().offset()) {
                break;
            } else if (earlier.setting().isPresent() && earlier.option(key).isPresent()) {
                value = earlier.option(key);
            } else if (earlier.kind() == StatementKind.RESET
                    && (earlier.tokens().size() == 1
                            || earlier.tokens().get(1).value().equals(key))) {
                value = Optional.empty();
            }
        }
        return value;
    }

    /** See {@link ProjectNames#resolve}. */
    ProjectFile resolvedBy(ProjectNames names, FunctionFolder functions) {
        Resolved last = resolved;
        if (script == null) {
            return this;
        } else if (last != null && last.names.equals(names) && last.functions.equals(functions)) {
            return last.file;
        }
        ProjectFile file;
        try {
            Script now = functions.attachTo(names.resolve(script));
            file = now.equals(script) ? this : new ProjectFile(path, source, now, null, this);
            file = last != null && last.file.error == null && last.file.texts().equals(file.texts()) ? last.file : file;
        } catch (SqlError e) {
            file = new ProjectFile(path, source, null, e, this);
        }
        resolved = new Resolved(names, functions, file);
        return file;
    }

    private List<String> texts() {
        return statements().stream().map(SqlStatement::fingerprint).toList();
    }

    /** The same with these plain views materialized. */
    ProjectFile withMaterialized(Set<String> views) {
        if (script == null) {
            return this;
        }
        List<SqlStatement> statements = script.statements().stream()
                .map(statement -> statement
                        .definedName()
                        .filter(views::contains)
                        .flatMap(name -> statement.asMaterializedView())
                        .orElse(statement))
                .toList();
        return statements.equals(script.statements())
                ? this
                : of(
                        path,
                        new Script(
                                script.files(),
                                script.variables(),
                                Stream.concat(statements.stream(), directives().stream())
                                        .toList()));
    }

    /** The path within the project, with forward slashes. */
    public String path() {
        return path;
    }

    public SqlFile source() {
        return source;
    }

    /** Null if the file has an {@link #error}. */
    public @Nullable Script script() {
        return script;
    }

    /** Empty if the file has an {@link #error}. */
    public Optional<FileSchema> schema() {
        if (schema == null && script != null) {
            schema = FileSchema.read(source, script.variables());
        }
        return Optional.ofNullable(schema);
    }

    /** Why the file cannot be cut into statements, such as a variable without a value. */
    public @Nullable MillraceException error() {
        return error;
    }

    List<SqlStatement> statements() {
        return script == null ? List.of() : script.statements();
    }

    public boolean isInSubfolder() {
        return path.contains("/");
    }

    @Override
    public String toString() {
        return path;
    }
}
