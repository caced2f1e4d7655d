package io.millrace.kafka;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.kafka.ServedFormat.Share;
import io.millrace.kafka.ServedFormat.TopicCount;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.api.Test;

/** Pins the stored format. The literals are what released versions have written, so they must never change. */
class ServedFormatTest {
    @Test
    void internalTopicsKeepTheirNames() {
        assertThat(List.of(
                        InternalTopics.EPOCHS,
                        InternalTopics.FEEDS,
                        InternalTopics.FEED_SOURCES,
                        InternalTopics.VERSIONS,
                        InternalTopics.TABLES,
                        InternalTopics.ALERTS,
                        InternalTopics.SCHEMAS,
                        InternalTopics.DEAD_LETTERS,
                        InternalTopics.RESENT_DEAD_LETTERS,
                        InternalTopics.AUDIT,
                        InternalTopics.FEED_PREFIX,
                        InternalTopics.CONNECT_PREFIX))
                .containsExactly(
                        "millrace.epochs",
                        "millrace.feeds",
                        "millrace.feed-sources",
                        "millrace.versions",
                        "millrace.tables",
                        "millrace.alerts",
                        "_schemas",
                        "millrace.dead-letters",
                        "millrace.dead-letters.resent",
                        "millrace.audit",
                        "millrace.feed.",
                        "millrace.connect.");
    }

    @Test
    void namesTheTopicsOfATableAndItsVersions() {
        String table = ServedFormat.topic("revenue");
        String version = ServedFormat.versionTopic("1f2e3d4c-5b6a-4978-8796-a5b4c3d2e1f0", table);

        assertThat(table).isEqualTo("millrace.served.revenue");
        assertThat(version).isEqualTo("millrace.version.1f2e3d4c.millrace.served.revenue");
        assertThat(ServedFormat.isVersionTopic(version, table)).isTrue();
        assertThat(ServedFormat.isVersionTopic(version, "revenue")).isFalse();
        assertThat(ServedFormat.isVersionTopic(table, table)).isFalse();
        assertThat(List.of(table, version, "millrace.versions", "millrace.epochs"))
                .filteredOn(InternalTopics::isHidden)
                .containsExactly(version, "millrace.versions");
    }

    @Test
    void encodesAndDecodesBothFormsOfTheEpochHeader() {
        Map<String, EpochHeader> forms = Map.of(
                "0b7e41aa 48213",
                new EpochHeader("0b7e41aa", 48213),
                "0b7e41aa 48213 1767225600000 a:48210:12 b.c:-1:0",
                new EpochHeader(
                        "0b7e41aa",
                        48213,
                        1767225600000L,
                        List.of(new TopicCount("a", 48210, 12), new TopicCount("b.c", -1, 0))),
                "0b7e41aa 7 1767225600000 a:5:12:9c1d02e7.0:4:9c1d02e7.1=6,9c1d02e7.3=7 b:-1:1:9c1d02e7.0:-1:",
                new EpochHeader(
                        "0b7e41aa",
                        7,
                        1767225600000L,
                        List.of(
                                new TopicCount(
                                        "a",
                                        5,
                                        12,
                                        new Share("9c1d02e7.0", 4, Map.of("9c1d02e7.1", 6L, "9c1d02e7.3", 7L))),
                                new TopicCount("b", -1, 1, new Share("9c1d02e7.0", -1, Map.of())))));

        forms.forEach((text, header) -> {
            assertThat(header.encode().key()).isEqualTo("millrace.epoch");
            assertThat(header.encode().value()).isEqualTo(text.getBytes(US_ASCII));
            assertThat(EpochHeader.decode(text.getBytes(US_ASCII))).isEqualTo(header);
        });
    }

    @Test
    void ignoresMalformedEpochHeaders() {
        assertThat(EpochHeader.decode(null)).isNull();
        for (String text : List.of("", "writer", "writer one", "writer 1 2 topic", "writer 1 now topic:0:1")) {
            assertThat(EpochHeader.decode(text.getBytes(US_ASCII))).as(text).isNull();
        }
    }

    @Test
    void encodesTheVersionHeader() {
        Header header = ServedFormat.versionHeader("1f2e3d4c", 1200);

        assertThat(header.key()).isEqualTo("millrace.version");
        assertThat(header.value()).isEqualTo("1f2e3d4c 1200".getBytes(US_ASCII));
    }

    @Test
    void expiresRowsOnlyWithARetention() {
        assertThat(config(true, Optional.empty()))
                .isEqualTo(Map.of(
                        "cleanup.policy", "compact",
                        "max.message.bytes", "16777216",
                        "segment.bytes", "67108864",
                        "segment.ms", "600000",
                        "min.cleanable.dirty.ratio", "0.5"));
        assertThat(config(true, Optional.of(Duration.ofHours(1))))
                .containsEntry("cleanup.policy", "compact,delete")
                .containsEntry("retention.ms", "3600000");
        assertThat(config(false, Optional.empty()))
                .isEqualTo(Map.of(
                        "cleanup.policy",
                        "delete",
                        "retention.ms",
                        "-1",
                        "retention.bytes",
                        "-1",
                        "max.message.bytes",
                        "16777216"));
        assertThat(config(false, Optional.of(Duration.ofHours(1)))).containsEntry("retention.ms", "3600000");
    }

    private static Map<String, String> config(boolean hasPrimaryKey, Optional<Duration> retention) {
        return ServedFormat.newTopic("t", hasPrimaryKey, Optional.empty(), retention)
                .configs();
    }
}
