package io.millrace.planner.catalog;

import io.millrace.data.MillraceException;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One SQL file of a project, cut into statements, or the reason why it cannot be. */
public final class ProjectFile {
    private final String path;
    private final SqlFile source;
    private final @Nullable Script script;
    private final @Nullable MillraceException error;

    private ProjectFile(String path, SqlFile source, @Nullable Script script, @Nullable MillraceException error) {
        this.path = path;
        this.source = source;
        this.script = script;
        this.error = error;
    }

    /**
     * @param path within the project, with forward slashes
     * @param reader gives the text, or throws why it cannot
     */
    public static ProjectFile read(String path, Supplier<SqlFile> reader, Map<String, String> variables) {
        SqlFile source = new SqlFile(path, "");
        try {
            source = reader.get();
            return new ProjectFile(path, source, Script.read(List.of(source), variables), null);
        } catch (MillraceException e) {
            return new ProjectFile(path, source, null, e);
        }
    }

    static ProjectFile of(String path, Script script) {
        return new ProjectFile(path, script.files().get(0), script, null);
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
                : new ProjectFile(path, source, new Script(script.files(), script.variables(), statements), null);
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

    /** Why the file cannot be cut into statements, such as a variable without a value. */
    public @Nullable MillraceException error() {
        return error;
    }

    List<SqlStatement> statements() {
        return script == null ? List.of() : script.statements();
    }

    boolean isInSubfolder() {
        return path.contains("/");
    }

    @Override
    public String toString() {
        return path;
    }
}
