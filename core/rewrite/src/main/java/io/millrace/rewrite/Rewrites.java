package io.millrace.rewrite;

import org.apache.flink.table.api.TableConfig;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;

/** Adds our rewrites to Flink's optimizer. They report to {@link AppliedCorrections}. */
public interface Rewrites {
    /** The name of the step that follows the one in which Flink decorrelates. */
    String AFTER_DECORRELATION = "guarded_arguments";

    static Rewrites of(TableEnvironment environment) {
        return RewriteLoader.load(
                ((TableEnvironmentImpl) environment).getPlanner().getClass().getClassLoader());
    }

    /** Makes the optimizer fold constants only to the values that the engine computes, and limits its search. Call it once for each environment. */
    void prepareOptimizer(TableEnvironment environment);

    /** @param program a new {@code FlinkChainedProgram} for streams, which is changed */
    void addSteps(Object program, TableConfig config);
}
