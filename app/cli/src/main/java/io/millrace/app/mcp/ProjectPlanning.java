package io.millrace.app.mcp;

/** Plans a project's files as they are on disk, without a server. Calls may come from several threads. */
public interface ProjectPlanning {
    /** The project's errors and warnings. */
    String check();

    /** The plan of a pipeline, given its name or that of a table that it writes. */
    String explain(String name);
}
