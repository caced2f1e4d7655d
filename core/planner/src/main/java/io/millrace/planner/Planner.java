package io.millrace.planner;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.postgres.JsonStrings;
import io.millrace.planner.names.ProjectNames;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Option;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.tables.ColumnlessTable;
import io.millrace.planner.tables.FileTables;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.FileName;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns a script into a plan. A script that was planned before comes from the cache, and then no class of Flink's
 * planner is loaded: that is what makes the start of a known pipeline fast.
 */
public final class Planner {
    private Planner() {}

    /**
     * Plans every INSERT of a script as one plan, so that sources which several of them read are read once.
     *
     * @throws SqlError where the script is wrong, at its place
     */
    public static PlannedScript plan(Script written, PlannerOptions given) {
        try {
            return planOrLoad(written, given);
        } catch (SqlError e) {
            if (Thread.currentThread()
                    .isInterrupted()) { // Callers remember a SqlError, and this one says nothing about the script.
                throw new MillraceException(ErrorCode.UNAVAILABLE, "Planning was interrupted", null, e);
            }
            throw e;
        }
    }

    private static PlannedScript planOrLoad(Script written, PlannerOptions given) {
        Script script = withJsonStrings(ProjectNames.alone(written));
        given.files().configure(settings(script.statements()));
        PlannerOptions options = given.withFiles(given.files().once());
        List<String> files = declarations(script.statements(), options.files());
        if (options.cacheDirectory() == null) {
            return compile(script, files, options);
        }
        PlanCache cache = new PlanCache(options.cacheDirectory());
        String key = PlanCacheKey.of(script, files, options);
        Optional<PlannedScript> known = cache.load(key);
        if (known.isPresent()) {
            return known.get();
        }
        PlannedScript planned = compile(script, files, options);
        cache.store(key, planned);
        return planned;
    }

    /**
     * Checks the syntax of a script that has nothing to run. A typo can make a pipeline look like such a script.
     *
     * @throws SqlError where a definition or setting is malformed
     */
    public static void checkSyntax(Script script, PlannerOptions options) {
        if (script.statements().isEmpty()) {
            return;
        }
        if (options.cacheDirectory() == null) {
            SyntaxCheck.run(script, options);
            return;
        }
        PlanCache cache = new PlanCache(options.cacheDirectory());
        String key = PlanCacheKey.of(script, List.of(), options) + "-syntax";
        if (cache.load(key).isEmpty()) {
            SyntaxCheck.run(script, options);
            cache.store(key, new PlannedScript("", Map.of(), List.of(), List.of(), List.of(), Map.of(), List.of(), ""));
        }
    }

    /**
     * Imports or compiles the source code of a function, whether or not a pipeline calls it.
     *
     * @throws SqlError at the line that is wrong
     */
    public static void checkSource(Definitions.Definition function, PlannerOptions options) {
        if (function.create().sourceFiles().isPresent()) {
            PlanningEnvironment environment = PlanningEnvironment.create(options);
            function.statements().forEach(statement -> environment.define(environment.withFiles(statement)));
        }
    }

    /** What the script sets; statements that are wrong are refused when they are planned. */
    private static Map<String, String> settings(List<SqlStatement> statements) {
        return Option.toMap(statements.stream()
                .flatMap(statement -> statement.setting().stream())
                .toList());
    }

    /** How the files look that a script names: with other columns, the script means something else. */
    static List<String> declarations(List<SqlStatement> statements, FileTables files) {
        List<String> declarations = new ArrayList<>();
        for (SqlStatement statement : statements) {
            ColumnlessTable.of(statement).flatMap(table -> table.columns(files)).ifPresent(declarations::add);
            for (FileName name : FileName.in(statement.tokens())) {
                try {
                    declarations.add(files.find(name.path(), name.options()).statement());
                } catch (MillraceException e) {
                    declarations.add(e.toString()); // said at its place when the statement is planned
                }
            }
        }
        return declarations;
    }

    private static PlannedScript compile(Script script, List<String> files, PlannerOptions options) {
        return ColumnlessTable.marked(ScriptCompiler.compile(script, options), script.statements())
                .of(sql(script, files));
    }

    /** The {@link PlannedScript#sql} that the plan of a script has, without planning it. */
    public static String sqlOf(Script script, PlannerOptions options) {
        return sql(withJsonStrings(script), declarations(script.statements(), options.files()));
    }

    private static String sql(Script script, List<String> files) {
        return Stream.concat(files.stream(), script.statements().stream().map(SqlStatement::words))
                .collect(Collectors.joining(";\n"));
    }

    /** As a statement, the project's setting is a part of the SQL of each pipeline that it concerns, so changing it is an edit. */
    private static Script withJsonStrings(Script script) {
        JsonStrings named = new JsonStrings(JsonStrings.of(script.variables()).tables().stream()
                .filter(table -> script.statements().stream()
                        .flatMap(statement -> statement.tokens().stream())
                        .anyMatch(token -> ("." + table).endsWith("." + token.value())))
                .toList());
        if (named.tables().isEmpty()) {
            return script;
        }
        Script setting = Script.of(
                "millrace.yaml",
                "SET '" + JsonStrings.KEY + "' = "
                        + Token.literal(named.asVariables().get(JsonStrings.KEY)));
        return new Script(
                script.files(),
                script.variables(),
                Stream.concat(setting.statements().stream(), script.statements().stream())
                        .toList());
    }
}
