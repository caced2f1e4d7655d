package io.millrace.planner.catalog;

import io.millrace.data.MillraceException;
import io.millrace.planner.functions.FunctionFolder;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Plans files that a command names, such as {@code millrace run}, as one pipeline. Names that they do not define come from the project
 * around them, which is read only when it is needed.
 */
public final class StandaloneScript {
    private StandaloneScript() {}

    /**
     * Plans a script to run by itself.
     *
     * @param script whose files are named by their paths
     */
    public static PlannedScript plan(Script script, Function<Script, PlannedScript> planner) {
        return plan(script, planner, false);
    }

    /** Plans a script as it would run in its project's server, where upstream tables bring their watermarks. */
    public static PlannedScript planAsServed(Script script, Function<Script, PlannedScript> planner) {
        return plan(script, planner, true);
    }

    private static PlannedScript plan(Script script, Function<Script, PlannedScript> planner, boolean hasWatermarks) {
        SqlError alone = null;
        if (outline(script, new Definitions()).unresolved().isEmpty()
                && script.statements().stream().noneMatch(SqlStatement::isPythonFunction)) {
            try {
                return planner.apply(script);
            } catch (SqlError e) {
                alone = e; // perhaps a function of another file
            }
        }
        Path folder = projectOf(Path.of(script.files().get(0).name()));
        ProjectCatalog catalog = catalog(folder, script);
        ScriptBuilder outline = outline(resolved(script, catalog), catalog.definitions());
        Path current = Path.of("").toAbsolutePath();
        if (!outline.unresolved().isEmpty() && folder.startsWith(current) && !ProjectFiles.isProject(folder)) {
            // A project that has never run is recognized by being the current folder.
            catalog = catalog(current, script);
            outline = outline(resolved(script, catalog), catalog.definitions());
        }
        catalog.requireReadable(outline.unresolved());
        if (alone != null && outline.statements().equals(script.statements())) {
            throw alone;
        }
        ProjectPlanner project = new ProjectPlanner(catalog, planner);
        return hasWatermarks
                ? planner.apply(project.script(script.files(), outline, true))
                : project.withoutWatermarks(script.files(), outline);
    }

    /** The folder of the project that a file belongs to: the nearest one with settings or data, or else the file's own. */
    public static Path projectOf(Path file) {
        Path own = file.toAbsolutePath().normalize().resolveSibling("");
        for (Path folder = own; folder != null; folder = folder.getParent()) {
            boolean isHome = folder.toString().equals(System.getProperty("user.home"));
            if (ProjectFiles.isProject(folder) && !isHome) {
                return folder;
            }
        }
        return own;
    }

    /** The project with the script's own statements in place of the same files. */
    private static ProjectCatalog catalog(Path folder, Script script) {
        Map<String, String> variables = new HashMap<>(script.variables());
        // Unless it was set, ${DATA} is the folder of the first file there, and the project's folder in the other
        // files.
        Path own = Path.of(script.files().get(0).name())
                .toAbsolutePath()
                .normalize()
                .resolveSibling("");
        variables.replace("DATA", own.toString(), folder.toString());
        List<ProjectFile> files =
                new ArrayList<>(ProjectCatalog.read(folder, variables).files());
        for (SqlFile given : script.files()) {
            Path path = Path.of(given.name()).toAbsolutePath().normalize();
            // A script that a catalog has resolved lacks its directives.
            List<SqlStatement> directives = files.stream()
                    .filter(file -> folder.resolve(file.path()).equals(path))
                    .flatMap(file -> file.directives().stream())
                    .toList();
            files.removeIf(file -> folder.resolve(file.path()).equals(path));
            List<SqlStatement> statements = script.statements().stream()
                    .filter(statement -> statement.file().equals(given))
                    .toList();
            String name = String.valueOf(path.getFileName());
            files.add(ProjectFile.of(
                    name.endsWith(ProjectFiles.ENDING) ? name : name + ProjectFiles.ENDING,
                    new Script(
                            List.of(given),
                            script.variables(),
                            Stream.concat(statements.stream(), directives.stream())
                                    .toList())));
        }
        return new ProjectCatalog(files, FunctionFolder.of(folder), script.variables(), ProjectCatalog.Options.DEFAULT);
    }

    private static ScriptBuilder outline(Script script, Definitions definitions) {
        ScriptBuilder outline = new ScriptBuilder(definitions, script.statements(), script.files());
        script.statements().forEach(outline::add);
        return outline;
    }

    /** The script's statements as the catalog has them. */
    private static Script resolved(Script script, ProjectCatalog catalog) {
        List<SqlStatement> statements = new ArrayList<>();
        for (ProjectFile file : catalog.files()) {
            if (script.files().contains(file.source())) {
                MillraceException error = file.error();
                if (error != null) {
                    throw error;
                }
                statements.addAll(file.statements());
            }
        }
        return new Script(script.files(), script.variables(), statements);
    }
}
