package io.millrace.rewrite;

/** A query has a construct that only Flink can plan and run. The message names it. */
public final class FlinkOnlyException extends RuntimeException {
    public FlinkOnlyException(String construct) {
        super(construct);
    }
}
