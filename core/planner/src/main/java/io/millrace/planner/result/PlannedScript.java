package io.millrace.planner.result;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.millrace.base.CodeArchive;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.Plan;
import io.millrace.plan.json.PlanDocument;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlPosition;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import io.millrace.python.PythonFunction;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A script as one plan, ready to run on either engine.
 *
 * @param compiled the plan over all inserts of the script, with every table in it
 * @param configuration every option in force after the script's last {@code SET}, by key
 * @param tables what the script declares, in its order, then what the plan uses besides
 * @param jars the jars with functions of the script ({@code CREATE FUNCTION ... USING JAR}): running it needs them
 * @param inserts the place of every INSERT, in the script's order
 * @param functions the class by name of every function of which the plan holds the name only, such as a temporary one:
 *     {@code `catalog`.`database`.`name`}, or the name alone of a system function
 * @param files the text of the inserts, to find the places that messages are about; empty for a query
 * @param sql all statements with the values of variables, without comments: what was asked for, however it is planned
 * @param warnings what the script's author should know, by file and position
 * @param code null if it uses no time zone and calls no function in the user's jars or source files, or an earlier release has stored it
 * @param revision the planner that has made it
 */
public record PlannedScript(
        @JsonProperty("planJson") PlanDocument compiled,
        Map<String, String> configuration,
        List<PlannedTable> tables,
        List<Insert> inserts,
        List<String> jars,
        Map<String, String> functions,
        List<SqlFile> files,
        String sql,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<SqlWarning> warnings,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable FunctionCode code,
        PlannerRevision revision) {

    /** Plans that an earlier release has stored have no warnings and no revision. */
    public PlannedScript {
        warnings = warnings == null ? List.of() : List.copyOf(warnings);
        revision = revision == null ? PlannerRevision.UNKNOWN : revision;
    }

    /** A script without warnings. */
    public PlannedScript(
            String planJson,
            Map<String, String> configuration,
            List<PlannedTable> tables,
            List<Insert> inserts,
            List<String> jars,
            Map<String, String> functions,
            List<SqlFile> files,
            String sql) {
        this(
                new PlanDocument(planJson),
                configuration,
                tables,
                inserts,
                jars,
                functions,
                files,
                sql,
                List.of(),
                null,
                PlannerRevision.UNKNOWN);
    }

    /** @param userClasses the parent of its {@link #classLoader} */
    public Plan plan(ClassLoader userClasses) {
        return compiled.plan(classLoader(userClasses));
    }

    /** The same for this SQL. */
    public PlannedScript of(String newSql) {
        return new PlannedScript(
                compiled, configuration, tables, inserts, jars, functions, files, newSql, warnings, code, revision);
    }

    public PlannedScript with(List<SqlWarning> newWarnings) {
        return new PlannedScript(
                compiled, configuration, tables, inserts, jars, functions, files, sql, newWarnings, code, revision);
    }

    public PlannedScript withTables(List<PlannedTable> newTables) {
        return new PlannedScript(
                compiled, configuration, newTables, inserts, jars, functions, files, sql, warnings, code, revision);
    }

    public PlannedScript withPlan(PlanDocument newPlan) {
        return new PlannedScript(
                newPlan, configuration, tables, inserts, jars, functions, files, sql, warnings, code, revision);
    }

    public PlannedScript withCode(@Nullable FunctionCode newCode) {
        return new PlannedScript(
                compiled, configuration, tables, inserts, jars, functions, files, sql, warnings, newCode, revision);
    }

    public FunctionSources functionSources() {
        return code == null ? FunctionSources.NONE : Objects.requireNonNullElse(code.sources(), FunctionSources.NONE);
    }

    /** Identifies its {@link #functionSources}; empty without any. */
    public String sourceDigests() {
        return Stream.concat(
                        functionSources().python().values().stream().map(PythonFunction::fingerprint),
                        functionSources().java().values().stream().map(CodeArchive::digest))
                .collect(Collectors.joining(" "));
    }

    /** The classes of the functions that both scripts call, with different code, and likewise their time zones. */
    public List<String> changedFunctions(PlannedScript other) {
        return FunctionCode.changed(code, other.code);
    }

    /** Whether it was made from exactly these statements, apart from comments and spacing. */
    public boolean isMadeFrom(Script script) {
        // The text begins with the declarations of the data files that the statements name.
        return sql.endsWith(
                script.statements().stream().map(SqlStatement::words).collect(Collectors.joining(";\n")));
    }

    /**
     * One INSERT.
     *
     * @param target the table it writes, as {@code catalog.database.name}
     */
    public record Insert(SqlPosition position, String target) {}

    /**
     * A loader that sees the script's jars besides what the parent sees; the parent itself where there are none.
     *
     * @throws MillraceException where a jar's path makes no URL
     */
    public ClassLoader classLoader(ClassLoader parent) {
        return functionSources().classLoader(jars, parent);
    }

    public static ClassLoader classLoader(List<String> jars, ClassLoader parent) {
        if (jars.isEmpty()) {
            return parent;
        }
        URL[] urls = jars.stream().map(PlannedScript::url).toArray(URL[]::new);
        return new URLClassLoader(urls, parent);
    }

    /** Where one of the {@link #jars} is. */
    public static URL url(String jar) {
        try {
            boolean isUri = jar.matches("[A-Za-z][A-Za-z0-9+.-]+:.*");
            return isUri
                    ? URI.create(jar).toURL()
                    : Path.of(jar).toAbsolutePath().toUri().toURL();
        } catch (MalformedURLException | IllegalArgumentException e) {
            throw new MillraceException(
                    ErrorCode.SQL, "'" + jar + "' is not a jar that can be loaded", "Give the path of a local jar.", e);
        }
    }

    /** The tables that the plan writes. */
    public List<PlannedTable> sinks() {
        return tables.stream().filter(PlannedTable::isSink).toList();
    }

    /** The tables that the plan reads. */
    public List<PlannedTable> sources() {
        return tables.stream().filter(PlannedTable::isSource).toList();
    }

    /** Whether two versions run in the same way: one may have other comments, or its statements in other places. */
    public boolean runsLike(PlannedScript other) {
        return compiled.equals(other.compiled)
                && configuration.equals(other.configuration)
                && tables.equals(other.tables)
                && jars.equals(other.jars)
                && functions.equals(other.functions)
                && changedFunctions(other).isEmpty();
    }
}
