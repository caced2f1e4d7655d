package io.millrace.connect.host;

import org.apache.flink.api.connector.sink2.Committer;
import org.jspecify.annotations.Nullable;

/** One thing that a committer is to commit, and what it says to that. */
final class CommitRequest<T> implements Committer.CommitRequest<T> {
    private T committable;
    private int retries = -1;
    private boolean isPutOff;
    private @Nullable Throwable failure;

    CommitRequest(T committable) {
        this.committable = committable;
    }

    /** What is not said otherwise is committed. */
    void begin() {
        retries++;
        isPutOff = false;
    }

    boolean isDone() {
        return !isPutOff;
    }

    @Nullable
    Throwable failure() {
        return failure;
    }

    @Override
    public T getCommittable() {
        return committable;
    }

    @Override
    public int getNumberOfRetries() {
        return retries;
    }

    @Override
    public void signalFailedWithKnownReason(Throwable reason) {
        failure = reason;
    }

    @Override
    public void signalFailedWithUnknownReason(Throwable reason) {
        failure = reason;
    }

    @Override
    public void retryLater() {
        isPutOff = true;
    }

    @Override
    public void updateAndRetryLater(T newCommittable) {
        committable = newCommittable;
        isPutOff = true;
    }

    @Override
    public void signalAlreadyCommitted() {}
}
