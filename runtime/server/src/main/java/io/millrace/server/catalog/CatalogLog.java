package io.millrace.server.catalog;

import java.util.List;

/** Where the entries of a catalog are stored. Its methods throw {@code MillraceException}, and are called by one thread at a time. */
public interface CatalogLog extends AutoCloseable {
    /** Stores nothing, for a project that does not outlast its process. */
    CatalogLog NONE = new CatalogLog() {
        @Override
        public List<byte[]> open() {
            return List.of();
        }

        @Override
        public void append(byte[] entry, boolean replacesEarlier) {}
    };

    /** Fences earlier writers, and returns the entries in their order. */
    List<byte[]> open();

    /**
     * Returns when the entry is durable. After a failure it is stored whole or not at all.
     *
     * @param replacesEarlier whether earlier entries may be deleted
     */
    void append(byte[] entry, boolean replacesEarlier);

    @Override
    default void close() {}
}
