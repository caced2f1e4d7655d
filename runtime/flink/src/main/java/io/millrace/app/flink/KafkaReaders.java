package io.millrace.app.flink;

import io.millrace.kafka.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ConfigurationUtils;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * How many readers a Kafka table has on Flink. One without a partition has no watermark, and Flink waits for it for ever: no
 * window would fire.
 */
final class KafkaReaders {
    private static final String PROPERTIES = "properties.";
    private static final int ANSWER_MILLIS = 5_000;

    private KafkaReaders() {}

    /**
     * The most readers of which each has a partition.
     *
     * @param options the table's
     * @param most no more than these
     * @return empty if the broker does not say which partitions there are
     */
    static OptionalInt count(Map<String, String> options, int most) {
        Map<String, String> properties =
                ConfigurationUtils.getPrefixedKeyValuePairs(PROPERTIES, Configuration.fromMap(options));
        try (Admin admin = KafkaClients.of(properties, "millrace-partitions").admin(Duration.ofMillis(ANSWER_MILLIS))) {
            List<TopicPartition> partitions = partitions(admin, topics(admin, options));
            admin.close(Duration.ZERO);
            return partitions.isEmpty() ? OptionalInt.empty() : OptionalInt.of(count(partitions, most));
        } catch (KafkaException | ExecutionException | TimeoutException | PatternSyntaxException e) {
            return OptionalInt.empty(); // Flink will say what is wrong
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OptionalInt.empty();
        }
    }

    private static List<String> topics(Admin admin, Map<String, String> options)
            throws ExecutionException, TimeoutException, InterruptedException {
        String pattern = options.get("topic-pattern");
        if (pattern == null) {
            return List.of(options.getOrDefault("topic", "").split(";"));
        }
        Pattern wanted = Pattern.compile(pattern);
        return admin.listTopics().names().get(ANSWER_MILLIS, TimeUnit.MILLISECONDS).stream()
                .filter(name -> wanted.matcher(name).matches())
                .toList();
    }

    private static List<TopicPartition> partitions(Admin admin, List<String> topics)
            throws ExecutionException, TimeoutException, InterruptedException {
        List<TopicPartition> partitions = new ArrayList<>();
        for (TopicDescription topic : admin.describeTopics(topics)
                .allTopicNames()
                .get(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .values()) {
            topic.partitions().forEach(one -> partitions.add(new TopicPartition(topic.name(), one.partition())));
        }
        return partitions;
    }

    static int count(List<TopicPartition> partitions, int most) {
        for (int readers = most; readers > 1; readers--) {
            BitSet busy = new BitSet(readers);
            for (TopicPartition partition : partitions) {
                busy.set(reader(partition, readers));
            }
            if (busy.cardinality() == readers) {
                return readers;
            }
        }
        return 1;
    }

    /** Which reader Flink gives a partition to: the first of a topic by the topic's name, the others in turn. */
    private static int reader(TopicPartition partition, int readers) {
        int first = (partition.topic().hashCode() * 31 & Integer.MAX_VALUE) % readers;
        return (first + partition.partition()) % readers;
    }
}
