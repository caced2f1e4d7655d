package io.millrace.serve.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.javalin.http.Context;
import io.millrace.kafka.DeadLetterHeaders;
import io.millrace.serve.browse.Browsing;
import io.millrace.serve.browse.Cursor;
import io.millrace.serve.browse.Letter;
import io.millrace.serve.browse.LetterBatch;
import io.millrace.serve.browse.Resender;
import io.millrace.serve.browse.Shown;
import io.millrace.serve.browse.ShownEvent;
import io.millrace.serve.browse.TopicSearch;
import io.millrace.serve.log.DeadLetters;
import io.millrace.serve.log.EventWriter;
import io.millrace.serve.rights.UserRights;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** All dead letters that their topic has, in full, and sending them again. */
final class LetterRoutes {
    private final Browsing browsing;
    private final EventWriter writer;
    private final TopicRights rights;
    private final int maxEventBytes;

    LetterRoutes(Browsing browsing, EventWriter writer, TopicRights rights, int maxEventBytes) {
        this.browsing = browsing;
        this.writer = writer;
        this.rights = rights;
        this.maxEventBytes = maxEventBytes;
    }

    record WholeLetter(@JsonUnwrapped ShownEvent letter, Resender.@Nullable Resent resent) {}

    /** See {@link LetterBatch} for how it goes on. */
    record Progress(
            int sent, Map<String, Integer> left, @Nullable String after, String before) {}

    List<Route> routes() {
        return List.of(
                Route.get("/api/dead-letters/events", this::search),
                Route.post("/api/dead-letters/resend", this::resendAll),
                Route.post("/api/dead-letters/{partition}/{offset}/resend", this::resendOne));
    }

    private Predicate<Letter> filter(Context context, Arguments asked) {
        UserRights user = rights.of(context);
        String search = asked.text("search", "");
        return letter -> user.mayReadLetter(letter.origin(), letter.isOfTopic())
                && asked.admits("topic", letter.origin())
                && asked.admits("pipeline", letter.header(DeadLetterHeaders.PIPELINE))
                && ShownEvent.of(letter.record(), Shown::of).contains(search);
    }

    private void search(Context context) {
        Arguments asked =
                Arguments.ofQuery(context, "topic", "pipeline", "search", "partition", "before", "after", "limit");
        Predicate<Letter> filter = filter(context, asked);
        TopicSearch.Found<WholeLetter> found = browsing.readers()
                .read(
                        DeadLetters.TOPIC,
                        reader -> TopicSearch.run(
                                reader,
                                asked.range(),
                                asked.limit(1000),
                                record -> Optional.of(new Letter(record))
                                        .filter(filter)
                                        .map(letter -> new WholeLetter(
                                                ShownEvent.of(record, Shown::of),
                                                browsing.resender().find(letter)))));
        JsonResponses.answer(context, found);
    }

    private void resendOne(Context context) throws IOException {
        Arguments asked = Arguments.ofBody(context, "value", "encoding", "to", "by");
        String place = context.pathParam("partition") + ":" + context.pathParam("offset");
        Map.Entry<Integer, Long> at = Cursor.parse(place).entrySet().iterator().next();
        TopicSearch.Range range =
                new TopicSearch.Range(at.getKey(), Map.ofEntries(at), Map.of(at.getKey(), at.getValue() + 1));
        Predicate<Letter> filter = filter(context, asked);
        List<Letter> letters = browsing.readers()
                .read(
                        DeadLetters.TOPIC,
                        reader -> TopicSearch.run(
                                        reader,
                                        range,
                                        1,
                                        record ->
                                                Optional.of(new Letter(record)).filter(filter))
                                .events());
        if (letters.isEmpty()) {
            throw ApiException.unknown("dead_letter", place, List.of(), "GET /api/dead-letters/events lists them.");
        }
        String value = asked.longText("value");
        Resender.Outcome outcome = send(
                context,
                asked,
                letters,
                old -> value == null ? old : Shown.toBytes(value, asked.text("encoding", "utf-8")));
        if (outcome.sent().isEmpty()) {
            throw new ApiException(
                    409,
                    "not_possible",
                    "The dead letter was not resent, because "
                            + String.join(", ", outcome.left().keySet()) + ".",
                    "Nothing was written.");
        }
        JsonResponses.answer(context, outcome.sent().get(0));
    }

    private void resendAll(Context context) throws IOException {
        Arguments asked = Arguments.ofBody(
                context, "topic", "pipeline", "search", "find", "replace", "to", "by", "after", "before");
        String find = asked.text("find", "");
        String replacement = asked.text("replace", "");
        if (find.isEmpty() && !replacement.isEmpty()) {
            throw asked.wrong("'replace' needs a text in 'find'.", "Give both, or neither.");
        }
        Predicate<Letter> filter =
                filter(context, asked).and(letter -> browsing.resender().find(letter) == null);
        LetterBatch batch =
                browsing.readers().read(DeadLetters.TOPIC, reader -> LetterBatch.read(reader, asked.range(), filter));
        Resender.Outcome outcome = send(context, asked, batch.letters(), old -> {
            Shown shown = Shown.of(old);
            if (find.isEmpty() || !shown.encoding().equals("utf-8")) {
                return old;
            }
            long places = Pattern.compile(find, Pattern.LITERAL)
                    .matcher(shown.text())
                    .results()
                    .count();
            requireFit(old.length + places * (replacement.length() - find.length()));
            return shown.text().replace(find, replacement).getBytes(UTF_8);
        });
        JsonResponses.answer(
                context, new Progress(outcome.sent().size(), outcome.left(), batch.after(), batch.before()));
    }

    private Resender.Outcome send(Context context, Arguments asked, List<Letter> letters, UnaryOperator<byte[]> edit) {
        String to = asked.text("to");
        if (to != null && !writer.topicExists(to)) {
            throw ApiException.unknown("topic", to, List.of(), "GET /api/topics lists the topics.");
        }
        letters.stream()
                .map(letter -> to == null ? letter.origin() : to)
                .distinct()
                .forEach(topic -> rights.require(context, AclOperation.WRITE, topic));
        return browsing.resender()
                .send(
                        letters,
                        to,
                        old -> {
                            byte[] value = edit.apply(old);
                            requireFit(value.length);
                            return value;
                        },
                        asked.author(context));
    }

    private void requireFit(long bytes) {
        if (bytes > maxEventBytes) {
            throw new ApiException(
                    413,
                    "event_too_large",
                    "A dead letter would have " + bytes + " bytes; the limit is " + maxEventBytes + ".",
                    "Earlier dead letters were sent. Shorten it, or leave it out with a filter.");
        }
    }
}
