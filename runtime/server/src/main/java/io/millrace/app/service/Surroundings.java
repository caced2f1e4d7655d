package io.millrace.app.service;

/** What a pipeline needs and does not have in hand: brokers, topics, files, tables that another pipeline writes. */
interface Surroundings extends AutoCloseable {
    /**
     * Whether something has changed since the last time this was asked, or since the beginning; answers within a second or
     * two. Whoever waits for the surroundings to get better tries again then.
     */
    boolean haveChanged();

    @Override
    void close();
}
