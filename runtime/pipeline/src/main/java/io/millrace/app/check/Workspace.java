package io.millrace.app.check;

import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.functions.FunctionFolder;
import io.millrace.planner.tables.FileTables;
import io.millrace.planner.text.SqlFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The working directory from which a project is checked, and what planning may use there. */
public interface Workspace {
    /** That of this process, without restrictions. */
    Workspace OWN = new Workspace() {};

    /** Where this process finds a path that the user has given. */
    default Path resolve(Path given) {
        return given;
    }

    /** Reads a file, which keeps the given path as its name. */
    default SqlFile read(Path given) {
        return SqlFile.read(given);
    }

    default FunctionFolder functions(Path project) {
        return FunctionFolder.of(project);
    }

    /** Returns what the planner uses in place of these. */
    default FileTables restrict(FileTables files) {
        return files;
    }

    /**
     * Called before anything is planned.
     *
     * @param options the keys and values of the options of all tables and models
     */
    default void admit(List<ProjectFile> files, List<Map.Entry<String, String>> options) {}
}
