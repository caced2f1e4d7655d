package io.millrace.connect.kafka;

import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.VersionedSink;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads what earlier releases have stored in Kafka about the versions of a served table. */
public interface EarlierVersions {
    /** A served table and its broker. */
    interface Table {
        String topic();

        /** The names of all topics, which needs no right on any of them. */
        Set<String> topics() throws InterruptedException;

        /** The newest value of a key in a compacted topic. */
        byte @Nullable [] read(String topic, String key) throws InterruptedException;

        /** Reads another topic that has the table's format. */
        VersionedSink.Reader reader(String topic);

        long lastEpoch(Lineage writer) throws InterruptedException;

        void delete(Set<String> topics) throws InterruptedException;
    }

    /** The id of the lineage; null if none is recorded. */
    @Nullable
    String owner(Table table) throws InterruptedException;

    /** See {@link VersionedSink#legacyCopy}. */
    VersionedSink.@Nullable LegacyCopy copyOf(Table table, Lineage writer) throws InterruptedException;

    /** The table has a new owner, so no lineage can return to its copy. */
    void deleteCopies(Table table) throws InterruptedException;

    /** Empty in a job, which needs none: it has a new lineage, or one that a server has recorded as the owner. */
    static Optional<EarlierVersions> find() {
        return ServiceLoader.load(EarlierVersions.class, EarlierVersions.class.getClassLoader())
                .findFirst();
    }
}
