package io.millrace.upgrade;

import io.millrace.base.Json;
import io.millrace.connect.kafka.EarlierVersions;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.VersionedSink;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Release c78e0081 and earlier ones kept the owner of a served table in {@link InternalTopics#VERSIONS}, and the rows of other lineages in
 * {@linkplain ServedFormat#versionTopic version topics}.
 */
public final class VersionTopics implements EarlierVersions {
    @Override
    public @Nullable String owner(Table table) throws InterruptedException {
        byte[] value = table.topics().contains(InternalTopics.VERSIONS)
                ? table.read(InternalTopics.VERSIONS, table.topic())
                : null;
        try {
            String lineage =
                    value == null ? "" : Json.parse(value).path("lineage").asText();
            return lineage.isEmpty() ? null : lineage;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public VersionedSink.@Nullable LegacyCopy copyOf(Table table, Lineage writer) throws InterruptedException {
        String topic = ServedFormat.versionTopic(writer.id(), table.topic());
        if (!table.topics().contains(topic)) {
            return null;
        }
        // Under this name, the epochs in such a topic have their markers.
        Lineage hidden = new Lineage(writer.pipeline() + "~" + ServedFormat.shortId(writer.id()), writer.id());
        return new VersionedSink.LegacyCopy(table.lastEpoch(hidden), table.reader(topic));
    }

    @Override
    public void deleteCopies(Table table) throws InterruptedException {
        Set<String> obsolete = table.topics().stream()
                .filter(name -> ServedFormat.isVersionTopic(name, table.topic()))
                .collect(Collectors.toSet());
        if (!obsolete.isEmpty()) {
            table.delete(obsolete);
        }
    }
}
