package io.millrace.connect.kafka;

import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.VersionedSink;
import io.millrace.kafka.ServedFormat;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** The records that switch a served table to another version, each with the {@linkplain ServedFormat#versionHeader version header}. */
final class ServedDifference implements VersionedSink.Difference {
    /** The name and the value of the version header, with their lengths. */
    private static final int HEADER_BYTES = 48;

    private final ServedRecords records;
    private final ProducerRecord<byte[], byte[]> owner;
    private final Refusals refusals;
    private final int maxRecordBytes;
    private final StagedEvents deletions = new StagedEvents();
    private final StagedEvents upserts = new StagedEvents();

    /** @param owner the marker that makes the new version the table's owner */
    ServedDifference(
            ServedRecords records, ProducerRecord<byte[], byte[]> owner, Refusals refusals, int maxBatchBytes) {
        this.records = records;
        this.owner = owner;
        this.refusals = refusals;
        this.maxRecordBytes = maxBatchBytes - ColumnWriter.RECORD_OVERHEAD_BYTES - HEADER_BYTES;
    }

    @Override
    public void add(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
        if (after == null) {
            deletions.add(records.deletion(key, Objects.requireNonNull(before)));
        } else if (before == null || !ServedRecords.isSameRow(before, after)) {
            ProducerRecord<byte[], byte[]> upsert = records.upsert(key, after);
            if (StagedEvents.size(upsert) <= maxRecordBytes) {
                upserts.add(upsert);
                return;
            }
            upserts.refuse(List.of(ColumnWriter.tooLarge(upsert, refusals)));
            if (before != null) {
                deletions.add(records.deletion(key, before));
            }
        }
    }

    @Override
    public StagedOutput stage() {
        Header version = ServedFormat.versionHeader(
                ServedFormat.shortId(UUID.randomUUID().toString()), deletions.eventCount() + upserts.eventCount());
        StagedEvents all = new StagedEvents();
        // Deletions first: after a change of the key, a reader may take an old key for a new one.
        for (StagedEvents part : List.of(deletions, upserts)) {
            for (ProducerRecord<byte[], byte[]> event : part) {
                event.headers().add(version);
                all.add(event);
            }
        }
        all.refuse(records.takeRefused());
        all.refuse(upserts.refused());
        all.addMarker(owner);
        return all;
    }

    @Override
    public void close() {
        deletions.close();
        upserts.close();
    }
}
