package io.millrace.planner;

import io.millrace.planner.errors.ErrorTranslation;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.text.SqlStatement;
import java.util.List;

/** The front end of Flink's dialect. The module {@code flink-sql} has it, and a program without such statements does not need that. */
public interface FlinkFrontEnd extends FrontEnd {
    /** Reads a {@code CREATE FUNCTION … RETURN}. */
    InlineFunction function(SqlStatement statement);

    ErrorTranslation.OfDialect errors();

    /** What can stand at an offset of a text. */
    List<String> completions(String text, int cursor);

    /** A service. */
    interface Provider {
        FlinkFrontEnd create(PlanningEnvironment environment);
    }
}
