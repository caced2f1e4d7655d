package io.millrace.serve.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.javalin.http.Context;
import io.millrace.data.MillraceException;
import io.millrace.serve.browse.Browsing;
import io.millrace.serve.browse.FieldFilter;
import io.millrace.serve.browse.SchemaDecoder;
import io.millrace.serve.browse.Schemas;
import io.millrace.serve.browse.ShownEvent;
import io.millrace.serve.browse.TopicList;
import io.millrace.serve.browse.TopicSearch;
import io.millrace.serve.log.EventWriter;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.log.TopicReader;
import io.millrace.serve.table.KeySpelling;
import io.millrace.serve.table.RowFields;
import io.millrace.serve.table.TableDescriptor;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** Topics with their events, the changes of a row, and schemas. */
final class BrowseRoutes {
    private static final int MOST_EVENTS = 1000;

    private final Browsing browsing;
    private final EventWriter writer;
    private final TableRoutes tables;
    private final TopicRights rights;

    BrowseRoutes(Browsing browsing, EventWriter writer, TableRoutes tables, TopicRights rights) {
        this.browsing = browsing;
        this.writer = writer;
        this.tables = tables;
        this.rights = rights;
    }

    /** @param row null where the row was deleted */
    record RowChange(
            long timestampMillis,
            int partition,
            long offset,
            @Nullable JsonNode row) {}

    List<Route> routes() {
        return List.of(
                Route.get(
                        "/api/topics",
                        context -> JsonResponses.answer(
                                context,
                                Map.of(
                                        "topics",
                                        TopicList.read(browsing.clients().admin(), rights.readable(context))))),
                Route.get("/api/topics/{topic}/events", this::events),
                Route.get("/api/tables/{name}/{key}/history", this::history),
                Route.get(
                        "/api/schemas",
                        context -> fromRegistry(
                                context,
                                schemas -> Map.of("registry", schemas.hasRegistry(), "subjects", schemas.subjects()))),
                Route.get("/api/schemas/{subject}", this::subject));
    }

    private void events(Context context) {
        Arguments asked =
                Arguments.ofQuery(context, "search", "where", "key", "partition", "until", "before", "after", "limit");
        String topic = context.pathParam("topic");
        rights.require(context, AclOperation.READ, topic);
        if (!writer.topicExists(topic)) {
            throw ApiException.unknown(
                    "topic",
                    topic,
                    writer.topicNames().stream()
                            .filter(rights.readable(context))
                            .sorted()
                            .toList(),
                    "GET /api/topics lists the topics.");
        }
        FieldFilter filter = new FieldFilter(asked.text("where", ""));
        String search = asked.text("search", "");
        String key = asked.text("key");
        SchemaDecoder decoder = new SchemaDecoder(browsing.schemas());
        TopicSearch.Found<ShownEvent> found = browsing.readers()
                .read(
                        topic,
                        reader -> TopicSearch.run(
                                reader,
                                range(asked, reader),
                                asked.limit(MOST_EVENTS),
                                record -> Optional.of(ShownEvent.of(record, decoder))
                                        .filter(event -> key == null
                                                || (event.key() != null
                                                        && key.equals(
                                                                event.key().text())))
                                        .filter(event -> event.contains(search) && filter.passes(event.value()))));
        JsonResponses.answer(context, found);
    }

    private static TopicSearch.Range range(Arguments asked, TopicReader reader) {
        TopicSearch.Range range = asked.range();
        String until = asked.text("until");
        if (range.partition() != null && !reader.ends().containsKey(range.partition())) {
            throw asked.wrong(
                    "The topic has no partition " + range.partition() + ".",
                    "It has " + reader.ends().size() + ", counted from 0.");
        } else if (until == null) {
            return range;
        }
        try {
            Map<Integer, Long> before = reader.offsetsAt(Instant.parse(until).toEpochMilli() + 1);
            range.before().forEach((partition, offset) -> before.merge(partition, offset, Math::min));
            return new TopicSearch.Range(range.partition(), range.after(), before);
        } catch (DateTimeException | ArithmeticException e) {
            throw asked.wrong("'" + until + "' is not a time.", "Write for example until=2026-01-31T08:00:00Z.");
        }
    }

    private void history(Context context) {
        Arguments asked = Arguments.ofQuery(context, "before", "after", "limit");
        VisibleRows visible = tables.find(context, context.pathParam("name"));
        TableDescriptor table = visible.table().descriptor();
        rights.requireHistory(context, table);
        Predicate<byte[]> matcher = visible.matcher();
        // A deletion has only a key, which may not tell whose row it was.
        Predicate<ConsumerRecord<byte[], byte[]>> isVisible = record -> record.value() != null
                ? matcher.test(record.value())
                : visible.condition().isDecidedByKey(table) && matcher.test(record.key());
        List<String> key = TableRoutes.key(table, context.req().getRequestURI().replaceFirst("/history/?$", ""));
        List<String> stored = KeySpelling.stored(table, key);
        RowFields fields = new RowFields(table.primaryKey());
        TopicSearch.Found<RowChange> found = browsing.readers()
                .read(
                        table.topic(),
                        reader -> TopicSearch.run(
                                reader,
                                asked.range(),
                                asked.limit(MOST_EVENTS),
                                record -> (hasKey(record, fields, key)
                                                        || (!stored.equals(key) && hasKey(record, fields, stored)))
                                                && isVisible.test(record)
                                        ? Optional.of(new RowChange(
                                                record.timestamp(),
                                                record.partition(),
                                                record.offset(),
                                                visibleRow(table, record.value())))
                                        : Optional.empty()));
        JsonResponses.answer(context, found);
    }

    private static JsonNode visibleRow(TableDescriptor table, byte @Nullable [] value) {
        JsonNode row = ExactJson.tree(value);
        if (row instanceof ObjectNode object) {
            table.hiddenColumns().forEach(column -> object.remove(column.name()));
        }
        return row;
    }

    private static boolean hasKey(ConsumerRecord<byte[], byte[]> record, RowFields fields, List<String> key) {
        try {
            return record.key() != null
                    && Arrays.asList(fields.texts(record.key())).equals(key);
        } catch (IOException e) {
            return false; // no row of the table, which counts it as malformed
        }
    }

    private void subject(Context context) {
        String name = context.pathParam("subject");
        Integer version = Arguments.ofQuery(context, "version").number("version", 1, 999_999_999);
        fromRegistry(context, schemas -> {
            List<String> subjects = schemas.subjects();
            if (!subjects.contains(name)) {
                throw ApiException.unknown("subject", name, subjects, "GET /api/schemas lists the subjects.");
            }
            return schemas.subject(name, version)
                    .orElseThrow(() -> ApiException.unknown(
                            "version", String.valueOf(version), List.of(), "Leave it out for the newest."));
        });
    }

    private void fromRegistry(Context context, Function<Schemas, Object> question) {
        try {
            JsonResponses.answer(context, question.apply(browsing.schemas()));
        } catch (MillraceException e) {
            throw new ApiException(
                    503, "registry_unavailable", e.getMessage(), Objects.requireNonNullElse(e.hint(), ""));
        }
    }
}
