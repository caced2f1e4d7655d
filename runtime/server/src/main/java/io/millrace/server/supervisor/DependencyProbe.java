package io.millrace.server.supervisor;

/** Watches the external dependencies of a failed pipeline: brokers, topics, files, tables that another pipeline writes. */
public interface DependencyProbe extends AutoCloseable {
    /**
     * Whether something has changed since the last time this was asked, or since the beginning; answers within a second or
     * two. A waiting pipeline is retried then.
     */
    boolean hasChanged();

    @Override
    void close();
}
