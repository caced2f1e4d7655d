package io.millrace.planner;

import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.UserTypes;
import java.util.List;
import java.util.Optional;

/** The types, SQL functions and plain views of a project, for the queries of clients. It does not load Flink's planner. Thread-safe. */
public interface ReadDefinitions {
    ReadDefinitions NONE = PortableDefinitions.NONE.parse();

    UserTypes types();

    boolean hasFunction(String name);

    boolean isPythonFunction(String name);

    boolean isExpandableFunction(String name);

    /** The overloads of a function; none unless it is written in PostgreSQL's dialect. */
    List<Statement.CreateFunction> overloads(String function);

    /** Empty unless its query can take its place: one in PostgreSQL's dialect that reads only served tables. */
    Optional<Statement.CreateAs> view(String name);
}
