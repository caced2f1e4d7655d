package io.millrace.app.control;

import io.millrace.planner.text.SqlDialect;
import java.nio.file.Path;

/** The parent of a command that prints SQL for a project. */
public interface ProjectDialects {
    /** The default one for a folder that is no project. */
    SqlDialect dialectOf(Path folder);
}
