package io.millrace.server.editable;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.TopicAdmin;
import io.millrace.serve.table.TableDescriptor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers up to where the topics of editable tables fit their definitions, so that a start need not read those that nobody has changed. Its file is only
 * a cache: a table without an entry, or with a later record, is {@linkplain DefinitionCheck checked}. Thread-safe.
 */
public final class CheckedTables {
    private static final Logger LOG = LoggerFactory.getLogger(CheckedTables.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A release that accepts fewer rows, or converts more, has to raise it. */
    private static final int VERSION = 1;

    private final Path file;
    private final KafkaClients clients;
    private final Map<TableWriter, String> definitions = new HashMap<>();

    /** By topic. Null until the file is read. */
    private @Nullable Map<String, Entry> stored;

    /** @param end the records before this offset fit the definition */
    private record Entry(String definition, String topicId, long end) {}

    /** @param states the directory with the folders of the pipelines */
    public CheckedTables(Path states, String bootstrapServers) {
        this.file = states.resolve("checked-tables.json");
        this.clients = KafkaClients.of(bootstrapServers, "millrace-edits");
    }

    /** @param fingerprint see {@link ProjectSchema#fingerprint} */
    public static String digest(TableDescriptor table, Set<String> fingerprint) {
        String all = List.of(VERSION, table.storedColumns(), table.primaryKey(), new TreeSet<>(fingerprint))
                .toString();
        return UUID.nameUUIDFromBytes(all.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** Whether all records of a topic are known to fit a definition. */
    public synchronized boolean fits(String topic, String digest) {
        Entry entry = stored().get(topic);
        if (entry == null || !entry.definition().equals(digest)) {
            return false;
        }
        try (Admin admin = clients.admin(TIMEOUT)) {
            TopicDescription found = new TopicAdmin(admin, TIMEOUT)
                    .describeExisting(List.of(topic))
                    .get(topic);
            return found != null
                    && found.topicId().toString().equals(entry.topicId())
                    && StoredRowsCheck.endsAt(clients, topic, entry.end());
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    private Map<String, Entry> stored() {
        Map<String, Entry> known = stored;
        if (known == null) {
            try {
                known = Json.mapper().readValue(Files.readAllBytes(file), new TypeReference<Map<String, Entry>>() {});
            } catch (IOException e) {
                LOG.debug("All editable tables are checked, because {} cannot be read.", file, e);
                known = Map.of();
            }
            stored = known;
        }
        return known;
    }

    /** The rows of a writer's topic fit a definition, with which it writes until {@link #forget}. */
    public synchronized void opened(TableWriter writer, String digest) {
        definitions.put(writer, digest);
    }

    public synchronized void forget(TableWriter writer) {
        definitions.remove(writer);
    }

    /** Notes how far the writers have come. */
    public synchronized void save() {
        Map<String, Entry> entries = new TreeMap<>();
        definitions.forEach((writer, digest) ->
                entries.put(writer.topic(), new Entry(digest, writer.ends().logId(), writer.end())));
        if (entries.isEmpty() || entries.equals(stored)) {
            return;
        }
        try {
            AtomicFile.write(file, Json.mapper().writeValueAsBytes(entries));
            stored = entries;
        } catch (IOException e) {
            LOG.debug("The next start checks the editable tables, because {} cannot be written.", file, e);
        }
    }
}
