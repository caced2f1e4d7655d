package io.millrace.serve.pipeline;

import io.micrometer.core.instrument.Tags;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/** What Kafka's broker measures, by way of JMX. Nothing if there is no broker in this process. */
final class BrokerMetrics {
    private static final String TRAFFIC = "kafka.server:type=BrokerTopicMetrics,name=";

    private final MBeanServer beans = ManagementFactory.getPlatformMBeanServer();

    List<Measure> read() {
        List<Measure> measures = new ArrayList<>();
        addCount(measures, "millrace.broker.events.in", "Events written to the broker", "MessagesInPerSec");
        addCount(measures, "millrace.broker.bytes.in", "Bytes written to the broker", "BytesInPerSec");
        addCount(measures, "millrace.broker.bytes.out", "Bytes read from the broker", "BytesOutPerSec");
        addCount(
                measures,
                "millrace.broker.failed.writes",
                "Requests to write that failed",
                "FailedProduceRequestsPerSec");
        addCount(measures, "millrace.broker.failed.reads", "Requests to read that failed", "FailedFetchRequestsPerSec");
        Map<String, Double> sizes = new TreeMap<>();
        for (ObjectName log : find("kafka.log:type=Log,name=Size,topic=*,partition=*")) {
            sizes.merge(log.getKeyProperty("topic"), number(log, "Value"), Double::sum);
        }
        sizes.forEach((topic, bytes) -> measures.add(new Measure(
                "millrace.broker.topic.bytes", "Bytes of a topic on disk", Tags.of("topic", topic), false, bytes)));
        return measures;
    }

    private void addCount(List<Measure> measures, String name, String help, String kafkas) {
        for (ObjectName bean : find(TRAFFIC + kafkas)) {
            measures.add(new Measure(name, help, Tags.empty(), true, number(bean, "Count")));
        }
    }

    private Iterable<ObjectName> find(String pattern) {
        try {
            return beans.queryNames(new ObjectName(pattern), null);
        } catch (JMException e) {
            throw new IllegalArgumentException(pattern, e);
        }
    }

    /** Zero for what has gone since it was found. */
    private double number(ObjectName bean, String attribute) {
        try {
            return ((Number) beans.getAttribute(bean, attribute)).doubleValue();
        } catch (JMException e) {
            return 0;
        }
    }
}
