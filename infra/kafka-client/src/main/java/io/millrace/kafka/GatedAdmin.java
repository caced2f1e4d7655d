package io.millrace.kafka;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.DeleteRecordsOptions;
import org.apache.kafka.clients.admin.DeleteRecordsResult;
import org.apache.kafka.clients.admin.DeleteTopicsOptions;
import org.apache.kafka.clients.admin.DeleteTopicsResult;
import org.apache.kafka.clients.admin.FenceProducersOptions;
import org.apache.kafka.clients.admin.FenceProducersResult;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InterruptException;

/** Confirms the lead before it deletes or fences anything. These calls block for that, and throw what {@link LeaderGate#confirm} throws. */
final class GatedAdmin extends ForwardingAdmin {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final LeaderGate gate;

    GatedAdmin(Map<String, Object> settings, LeaderGate gate) {
        super(settings);
        this.gate = gate;
    }

    /** Names become ids before the lead is confirmed. However long the process then pauses, it cannot delete a topic that its successor has created. */
    @Override
    public DeleteTopicsResult deleteTopics(TopicCollection topics, DeleteTopicsOptions options) {
        if (!(topics instanceof TopicCollection.TopicNameCollection named)) {
            gate.confirm(TIMEOUT);
            return super.deleteTopics(topics, options);
        }
        Map<String, KafkaFuture<Void>> results = new HashMap<>();
        Map<String, Uuid> ids = new HashMap<>();
        describeTopics(named).topicNameValues().forEach((name, description) -> {
            try {
                ids.put(name, description.get().topicId());
            } catch (ExecutionException e) {
                results.put(name, KafkaFuture.allOf(description));
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
        });
        gate.confirm(TIMEOUT);
        ids.forEach((name, id) -> results.put(
                name,
                super.deleteTopics(
                                id.equals(Uuid.ZERO_UUID)
                                        ? TopicCollection.ofTopicNames(List.of(name))
                                        : TopicCollection.ofTopicIds(List.of(id)),
                                options)
                        .all()));
        return new DeleteTopicsResult(null, results) {};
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
