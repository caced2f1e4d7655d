package io.millrace.bench.event;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.connect.format.ByteSink;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.TimestampData;
import org.junit.jupiter.api.Test;

class EventsTest {
    private static final EventSettings SETTINGS = EventSettings.defaults();
    private static final int EVENTS = 20_000;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS");

    private static EventBlock block() {
        return new EventStream(SETTINGS, 0, 1, 0, EVENTS, EVENTS).next();
    }

    @Test
    void columnsRowsAndJsonAreTheSameEvents() throws Exception {
        EventBlock block = block();
        List<EventField> fields = List.of(EventField.values());
        EventRows rows = new EventRows(fields.stream().map(EventField::path).toList());
        List<Column> all =
                fields.stream().map(field -> EventColumns.of(field, block)).toList();
        EventJson json = new EventJson();
        ObjectMapper mapper = new ObjectMapper();
        for (int row = 0; row < 2_000; row++) {
            GenericRowData made = rows.row(block, row);
            ByteSink text = new ByteSink();
            json.write(block, row, text);
            JsonNode tree = mapper.readTree(text.toByteArray());
            for (int i = 0; i < fields.size(); i++) {
                String expected = text(made.getField(i));
                assertThat(text(all.get(i), row, fields.get(i)))
                        .as("%s of event %d", fields.get(i), row)
                        .isEqualTo(expected);
                assertThat(text(tree, fields.get(i).path()))
                        .as("%s of event %d", fields.get(i), row)
                        .isEqualTo(expected);
            }
        }
    }

    private static String text(Object value) {
        return value instanceof TimestampData time ? TIME.format(time.toLocalDateTime()) : String.valueOf(value);
    }

    private static String text(Column column, int row, EventField field) {
        if (column.isNull(row)) {
            return "null";
        } else if (column instanceof IntColumn ints) {
            return String.valueOf(ints.get(row));
        } else if (column instanceof BytesColumn bytes) {
            return new String(bytes.copy(row), StandardCharsets.UTF_8);
        }
        long value = ((LongColumn) column).get(row);
        boolean isTime = field.type().asSummaryString().startsWith("TIMESTAMP");
        return isTime
                ? TIME.format(LocalDateTime.ofEpochSecond(
                        Math.floorDiv(value, 1000L), (int) Math.floorMod(value, 1000L) * 1_000_000, ZoneOffset.UTC))
                : String.valueOf(value);
    }

    private static String text(JsonNode event, List<String> path) {
        JsonNode node = event;
        for (String name : path) {
            node = node.path(name);
        }
        return node.isMissingNode() || node.isNull() ? "null" : node.asText();
    }

    @Test
    void splitsHaveTheirOwnAuctionsAndPeopleAtOneTime() {
        Set<Long> auctions = new HashSet<>();
        Set<Long> people = new HashSet<>();
        long events = 0;
        for (int split = 0; split < 3; split++) {
            EventStream stream = new EventStream(SETTINGS, split, 3, 0, EVENTS, 512);
            for (EventBlock block = stream.next(); block != null; block = stream.next()) {
                assertThat(block.to()).isEqualTo(stream.position());
                for (int row = 0; row < block.size(); row++) {
                    long number = (block.from() + row) * 3 + split;
                    assertThat(block.numbers(EventField.BID_TIME)[row]).isEqualTo(SETTINGS.timeMillis(number));
                }
                for (int row : block.rowsOf(EventKind.PERSON)) {
                    assertThat(people.add(block.numbers(EventField.PERSON_ID)[row]))
                            .isTrue();
                }
                for (int row : block.rowsOf(EventKind.AUCTION)) {
                    assertThat(auctions.add(block.numbers(EventField.AUCTION_ID)[row]))
                            .isTrue();
                }
                for (int row : block.rowsOf(EventKind.BID)) {
                    assertThat((block.numbers(EventField.BID_AUCTION)[row] - Numbering.FIRST_ID) % 3)
                            .isEqualTo(split);
                }
                events += block.size();
            }
        }
        assertThat(events).isEqualTo(EVENTS);
        assertThat(people).hasSizeBetween(EVENTS / 50, EVENTS / 50 + 3);
        assertThat(auctions).hasSizeBetween(3 * (EVENTS / 50), 3 * (EVENTS / 50) + 9);
    }

    @Test
    void referencesAreToWhatIsThereOrAboutToCome() {
        EventStream stream = new EventStream(SETTINGS, 1, 2, 0, EVENTS, 1024);
        References auctions = new References(new Numbering(1, 2), Auctions.IN_FLIGHT, 2, 0);
        for (EventBlock block = stream.next(); block != null; block = stream.next()) {
            for (int row : block.rowsOf(EventKind.BID)) {
                long position = block.from() + row;
                long newest = (position / 50 + 1) * 3 - 1;
                long id = block.numbers(EventField.BID_AUCTION)[row];
                assertThat(id).isEqualTo(auctions.id(Draw.bits(position * 2 + 1, Draw.REFERENCE), newest));
                assertThat((id - Numbering.FIRST_ID) / 2).isBetween(newest - 50, newest + 10);
            }
        }
    }

    @Test
    void aStreamGoesOnFromAnyPosition() {
        EventStream whole = new EventStream(SETTINGS, 1, 2, 0, EVENTS, 777);
        EventBlock block = whole.next();
        EventStream resumed = new EventStream(SETTINGS, 1, 2, 123, EVENTS, 777);

        EventBlock again = resumed.next();

        for (EventField field : EventField.values()) {
            for (int row = 0; row < again.size() && row + 123 < block.size(); row++) {
                assertThat(text(EventColumns.of(field, again), row, field))
                        .as("%s of row %d", field, row)
                        .isEqualTo(text(EventColumns.of(field, block), row + 123, field));
            }
        }
        assertThat(again.to() % 50).isZero();
    }

    @Test
    void aBlockEndsWhereItIsAskedTo() {
        EventStream whole = new EventStream(SETTINGS, 0, 1, 0, EVENTS, 500);
        EventStream cut = new EventStream(SETTINGS, 0, 1, 0, EVENTS, 500);
        for (long end : new long[] {500, 1000}) {
            EventBlock expected = whole.next();
            for (long to : new long[] {end - 499, end - 200, end}) {
                long from = cut.position();
                EventBlock block = cut.next(to);
                assertThat(block.to()).isEqualTo(to);
                for (EventField field : EventField.values()) {
                    for (int row = 0; row < block.size(); row++) {
                        assertThat(text(EventColumns.of(field, block), row, field))
                                .as("%s of event %d", field, from + row)
                                .isEqualTo(text(
                                        EventColumns.of(field, expected), (int) (from - expected.from()) + row, field));
                    }
                }
            }
        }
    }

    @Test
    void kindsSkewAndSizesAreThoseOfTheBenchmark() {
        EventBlock block = block();
        Map<EventKind, Integer> kinds = new HashMap<>();
        Map<Long, Integer> bidsByAuction = new HashMap<>();
        List<Integer> bytes = new ArrayList<>();
        EventJson json = new EventJson();
        for (int row = 0; row < EVENTS; row++) {
            kinds.merge(block.kind(row), 1, Integer::sum);
            if (block.kind(row) == EventKind.BID) {
                bidsByAuction.merge(block.numbers(EventField.BID_AUCTION)[row], 1, Integer::sum);
            }
            ByteSink text = new ByteSink();
            json.write(block, row, text);
            bytes.add(text.size());
        }
        assertThat(kinds)
                .containsEntry(EventKind.PERSON, EVENTS / 50)
                .containsEntry(EventKind.AUCTION, EVENTS * 3 / 50)
                .containsEntry(EventKind.BID, EVENTS * 46 / 50);
        // Every hundredth auction is hot for as long as it takes to make a hundred: half of all bids are on them.
        int onHot = bidsByAuction.entrySet().stream()
                .filter(entry -> (entry.getKey() - Numbering.FIRST_ID) % 100 == 0)
                .mapToInt(Map.Entry::getValue)
                .sum();
        assertThat(onHot / (EVENTS * 46.0 / 50)).isBetween(0.49, 0.53);
        assertThat(bytes.stream().mapToInt(i -> i).average().orElse(0)).isBetween(300.0, 345.0);
        assertThat(block.numbers(EventField.BID_TIME)[EVENTS - 1] - block.numbers(EventField.BID_TIME)[0])
                .isEqualTo((EVENTS - 1) * 1000L / SETTINGS.eventsPerSecond());
    }

    @Test
    void pricesAreEvenOverTheirLogarithm() {
        long[] prices = new long[100_000];
        for (int i = 0; i < prices.length; i++) {
            prices[i] = Prices.of(Draw.bits(i, Draw.PRICE));
        }
        Arrays.sort(prices);
        assertThat(prices[0]).isBetween(100L, 101L);
        assertThat(prices[prices.length - 1]).isBetween(99_000_000L, 100_000_000L);
        assertThat(Math.log10((double) prices[prices.length / 2])).isBetween(4.95, 5.05);
        assertThat(Math.log10((double) prices[prices.length / 6])).isBetween(2.95, 3.05);
    }
}
