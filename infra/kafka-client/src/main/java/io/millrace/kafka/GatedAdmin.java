package io.millrace.kafka;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.clients.admin.DeleteRecordsOptions;
import org.apache.kafka.clients.admin.DeleteRecordsResult;
import org.apache.kafka.clients.admin.DeleteTopicsOptions;
import org.apache.kafka.clients.admin.DeleteTopicsResult;
import org.apache.kafka.clients.admin.FenceProducersOptions;
import org.apache.kafka.clients.admin.FenceProducersResult;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;

/** Confirms the lead before it deletes or fences anything. These calls block for that, and throw what {@link LeaderGate#confirm} throws. */
final class GatedAdmin extends ForwardingAdmin {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final LeaderGate gate;

    GatedAdmin(Map<String, Object> settings, LeaderGate gate) {
        super(settings);
        this.gate = gate;
    }

    @Override
    public DeleteTopicsResult deleteTopics(TopicCollection topics, DeleteTopicsOptions options) {
        gate.confirm(TIMEOUT);
        return super.deleteTopics(topics, options);
    }

    @Override
    public DeleteRecordsResult deleteRecords(
            Map<TopicPartition, RecordsToDelete> records, DeleteRecordsOptions options) {
        gate.confirm(TIMEOUT);
        return super.deleteRecords(records, options);
    }

    @Override
    public FenceProducersResult fenceProducers(Collection<String> transactionalIds, FenceProducersOptions options) {
        gate.confirm(TIMEOUT);
        return super.fenceProducers(transactionalIds, options);
    }
}
