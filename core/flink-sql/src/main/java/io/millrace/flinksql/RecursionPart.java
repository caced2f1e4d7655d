package io.millrace.flinksql;

import io.millrace.plan.spec.RecursionFunction;

/** The definition of a function that stands for a part of {@code WITH RECURSIVE} while Flink validates a query. The import makes a logical node of it. */
public interface RecursionPart {
    RecursionFunction part();
}
