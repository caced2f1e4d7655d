package io.millrace.planner;

import io.millrace.planner.logical.OuterOrder;
import io.millrace.planner.result.SqlResult;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import java.util.List;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.operations.ExplainOperation;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.ddl.CreateTableOperation;

/**
 * Reads the statements of one dialect, and resolves them against the catalog that both dialects share. {@link PlanningEnvironment} runs what comes out.
 * Each method may throw what Flink throws; the caller gives that its place.
 */
public interface FrontEnd {
    /** The statement as the other methods take it. */
    SqlStatement prepare(SqlStatement statement);

    /** Parses a statement without resolving its names. */
    void checkSyntax(SqlStatement statement);

    /** How a statement changes the catalog. */
    List<Operation> definition(SqlStatement statement);

    /** An editable table, without the options with which queries read it. */
    CreateTableOperation editable(SqlStatement statement);

    /** Creates the table of a {@code CREATE TABLE … AS} or a materialized view. */
    TableAsQuery.Insert createTable(SqlStatement statement);

    ModifyOperation insert(SqlStatement statement);

    Query query(SqlStatement statement);

    ExplainOperation explain(SqlStatement statement);

    /** Answers {@code SHOW} and {@code DESCRIBE}. */
    SqlResult show(SqlStatement statement);

    /** What is likely to be a mistake in the text of a statement or a view. */
    List<SqlWarning> warnings(SqlStatement statement);

    /**
     * @param rows for a client that does not sort them
     * @param outer for one that does
     */
    record Query(Table rows, OuterOrder outer) {}
}
