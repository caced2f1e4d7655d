package io.millrace.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.kafka.EarlierVersions;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.VersionedSink;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class VersionTopicsTest {
    private static final String TOTALS = "millrace.served.totals";
    private static final Lineage SECOND = new Lineage("shop", "state-2");

    private final Set<String> topics = new HashSet<>(Set.of(TOTALS));
    private final EarlierVersions versions = new VersionTopics();

    private record TopicReader(String topic) implements VersionedSink.Reader {
        @Override
        public void readToEnd(VersionedSink.Records into) {}

        @Override
        public void close() {}
    }

    private final EarlierVersions.Table table = new EarlierVersions.Table() {
        @Override
        public String topic() {
            return TOTALS;
        }

        @Override
        public Set<String> topics() {
            return Set.copyOf(topics);
        }

        @Override
        public byte[] read(String topic, String key) {
            return topic.equals("millrace.versions") && key.equals(TOTALS)
                    ? "{\"lineage\":\"state-1\"}".getBytes(UTF_8)
                    : null;
        }

        @Override
        public VersionedSink.Reader reader(String topic) {
            return new TopicReader(topic);
        }

        @Override
        public long lastEpoch(Lineage writer) {
            return writer.equals(new Lineage("shop~state-2", "state-2")) ? 4 : 0;
        }

        @Override
        public void delete(Set<String> obsolete) {
            topics.removeAll(obsolete);
        }
    };

    @Test
    void readsTheOwnerAndTheRowsOfAnotherLineageUntilTheyAreDeleted() throws InterruptedException {
        assertThat(versions.owner(table)).isNull();
        assertThat(versions.copyOf(table, SECOND)).isNull();

        String kept = "millrace.version.state-2." + TOTALS;
        topics.addAll(Set.of("millrace.versions", kept));
        assertThat(versions.owner(table)).isEqualTo("state-1");
        assertThat(versions.copyOf(table, SECOND)).isEqualTo(new VersionedSink.LegacyCopy(4, new TopicReader(kept)));

        versions.deleteCopies(table);
        assertThat(topics).containsExactlyInAnyOrder(TOTALS, "millrace.versions");
    }
}
