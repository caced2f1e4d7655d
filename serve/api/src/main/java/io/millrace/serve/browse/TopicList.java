package io.millrace.serve.browse;

import io.millrace.access.Rights;
import io.millrace.serve.log.LogAnswers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** The topics of the log with their sizes. */
public final class TopicList {
    private TopicList() {}

    /**
     * @param offsets from the beginning to the end of all partitions: the events, and what transactions and compaction have taken
     * @param internal whether Millrace works by it
     */
    public record Topic(String name, int partitions, long offsets, boolean internal) {}

    public static List<Topic> read(Admin admin, Predicate<String> isWanted) {
        List<String> names = LogAnswers.await(admin.listTopics().names(), "list its topics").stream()
                .filter(isWanted)
                .toList();
        List<TopicPartition> partitions = new ArrayList<>();
        LogAnswers.await(admin.describeTopics(names).allTopicNames(), "describe its topics")
                .forEach((name, topic) -> topic.partitions()
                        .forEach(partition -> partitions.add(new TopicPartition(name, partition.partition()))));
        var beginnings = offsets(admin, partitions, OffsetSpec.earliest());
        var ends = offsets(admin, partitions, OffsetSpec.latest());
        Map<String, Topic> topics = new TreeMap<>();
        for (TopicPartition partition : partitions) {
            String name = partition.topic();
            boolean isInternal = Rights.isInternal(name);
            topics.merge(
                    name,
                    new Topic(
                            name,
                            1,
                            ends.get(partition).offset()
                                    - beginnings.get(partition).offset(),
                            isInternal),
                    (sum, one) -> new Topic(name, sum.partitions() + 1, sum.offsets() + one.offsets(), isInternal));
        }
        return List.copyOf(topics.values());
    }

    private static Map<TopicPartition, ListOffsetsResult.ListOffsetsResultInfo> offsets(
            Admin admin, List<TopicPartition> partitions, OffsetSpec which) {
        return LogAnswers.await(
                admin.listOffsets(partitions.stream()
                                .collect(Collectors.toMap(partition -> partition, partition -> which)))
                        .all(),
                "give its offsets");
    }
}
