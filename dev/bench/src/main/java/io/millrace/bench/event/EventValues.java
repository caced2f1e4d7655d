package io.millrace.bench.event;

import io.millrace.connect.format.ByteSink;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.ObjLongConsumer;

/**
 * Makes the values of one field for a block of events. Each field has a maker of its own, so that the JIT compiles it by itself
 * and not into whoever asks. Not thread-safe.
 */
final class EventValues {
    private final EventSettings settings;
    private final Numbering numbering;
    private final Auctions auctions;
    private final References sellers;
    private final References auctionsOfBids;
    private final References bidders;
    private final long[] seedSteps;
    private final long[] bits;
    private final ByteSink text = new ByteSink();
    private final Map<EventField, Function<EventBlock, long[]>> numbers = new EnumMap<>(EventField.class);
    private final Map<EventField, Function<EventBlock, EventTexts>> texts = new EnumMap<>(EventField.class);

    EventValues(EventSettings settings, Numbering numbering, int blockRows) {
        EventSettings.HotRatios hot = settings.hotRatios();
        this.settings = settings;
        this.numbering = numbering;
        this.auctions = new Auctions(settings);
        this.sellers = new References(numbering, People.ACTIVE, hot.sellers(), 0);
        this.auctionsOfBids = new References(numbering, Auctions.IN_FLIGHT, hot.auctions(), 0);
        // Not those who are hot as sellers.
        this.bidders = new References(numbering, People.ACTIVE, hot.bidders(), 1);
        this.seedSteps = Draw.seedSteps(numbering.splits(), blockRows);
        this.bits = new long[blockRows];
        addNumbers();
        addTexts();
    }

    /** Random bits of all events of the block, good until the next call. */
    private long[] bits(int field, EventBlock block) {
        Draw.bits(numbering.number(block.from()), field, seedSteps, bits, block.size());
        return bits;
    }

    private long number(EventBlock block, int row) {
        return numbering.number(block.from() + row);
    }

    /** Index of the newest person when the block's first group began, which had none of its own yet. */
    private long peopleBefore(EventBlock block) {
        return block.group() * settings.proportions().people() - 1;
    }

    private long auctionsBefore(EventBlock block) {
        return block.group() * settings.proportions().auctions() - 1;
    }

    private void addNumbers() {
        numbers.put(EventField.PERSON_ID, block -> ids(block.pattern().people(), peopleBefore(block), block.size()));
        numbers.put(
                EventField.AUCTION_ID, block -> ids(block.pattern().auctions(), auctionsBefore(block), block.size()));
        numbers.put(
                EventField.BID_AUCTION,
                block -> auctionsOfBids.ids(
                        bits(Draw.REFERENCE, block), block.pattern().auctions(), auctionsBefore(block), block.size()));
        numbers.put(
                EventField.BID_BIDDER,
                block -> bidders.ids(
                        bits(Draw.SECOND_REFERENCE, block),
                        block.pattern().people(),
                        peopleBefore(block),
                        block.size()));
        numbers.put(EventField.BID_PRICE, this::prices);
        numbers.put(EventField.BID_TIME, this::times);
        numbers.put(EventField.PERSON_TIME, block -> block.numbers(EventField.BID_TIME));
        numbers.put(EventField.AUCTION_TIME, block -> block.numbers(EventField.BID_TIME));
        numbers.put(EventField.AUCTION_INITIAL_BID, block -> ofAuctions(block, Auctions::initialBid));
        numbers.put(EventField.AUCTION_RESERVE, block -> ofAuctions(block, Auctions::reserve));
        numbers.put(EventField.AUCTION_EXPIRES, block -> ofAuctions(block, auctions::expiresMillis));
        numbers.put(EventField.AUCTION_CATEGORY, block -> ofAuctions(block, Auctions::category));
        numbers.put(EventField.AUCTION_SELLER, this::sellers);
    }

    private void addTexts() {
        texts.put(EventField.BID_CHANNEL, block -> ofChannels(TextPool.CHANNELS, block));
        texts.put(EventField.BID_URL, block -> ofChannels(TextPool.URLS, block));
        texts.put(EventField.BID_EXTRA, this::extrasOfBids);
        for (EventField field : List.of(EventField.PERSON_EXTRA, EventField.AUCTION_EXTRA)) {
            texts.put(field, block -> cuts(TextPool.EXTRA, Draw.EXTRA, field, block));
        }
        texts.put(
                EventField.AUCTION_ITEM_NAME,
                block -> cuts(TextPool.WORDS, Draw.NAME, EventField.AUCTION_ITEM_NAME, block));
        texts.put(
                EventField.AUCTION_DESCRIPTION,
                block -> cuts(TextPool.WORDS, Draw.DESCRIPTION, EventField.AUCTION_DESCRIPTION, block));
        texts.put(EventField.PERSON_NAME, block -> written(block, (text, number) -> People.name(number, text)));
        texts.put(
                EventField.PERSON_EMAIL, block -> written(block, (text, number) -> People.emailAddress(number, text)));
        texts.put(
                EventField.PERSON_CREDIT_CARD,
                block -> written(block, (text, number) -> People.creditCard(number, text)));
        texts.put(EventField.PERSON_CITY, block -> written(block, (text, number) -> text.put(People.city(number))));
        texts.put(EventField.PERSON_STATE, block -> written(block, (text, number) -> text.put(People.state(number))));
    }

    long[] numbers(EventField field, EventBlock block) {
        return maker(numbers, field).apply(block);
    }

    EventTexts texts(EventField field, EventBlock block) {
        return maker(texts, field).apply(block);
    }

    private static <T> Function<EventBlock, T> maker(
            Map<EventField, Function<EventBlock, T>> makers, EventField field) {
        return Objects.requireNonNull(makers.get(field), () -> field + " has values of another kind");
    }

    private long[] ids(long[] newest, long before, int size) {
        long[] ids = new long[size];
        numbering.ids(before, newest, ids, size);
        return ids;
    }

    private long[] prices(EventBlock block) {
        long[] drawn = bits(Draw.PRICE, block);
        long[] prices = new long[block.size()];
        for (int row = 0; row < prices.length; row++) {
            prices[row] = Prices.of(drawn[row]);
        }
        return prices;
    }

    private long[] times(EventBlock block) {
        long perSecond = settings.eventsPerSecond();
        long number = number(block, 0);
        long timeMillis = settings.timeMillis(number);
        // What is left of a millisecond, in units of a millisecond divided by events per second.
        long rest = number % perSecond * 1000 % perSecond;
        long step = 1000L * numbering.splits();
        long[] times = new long[block.size()];
        for (int row = 0; row < times.length; row++) {
            times[row] = timeMillis;
            rest += step;
            if (rest >= perSecond) {
                timeMillis += rest / perSecond;
                rest %= perSecond;
            }
        }
        return times;
    }

    /** Few events are auctions: their fields are made one by one, from the number of the event. */
    private long[] ofAuctions(EventBlock block, LongUnaryOperator field) {
        long[] values = new long[block.size()];
        for (int row : block.rowsOf(EventKind.AUCTION)) {
            values[row] = field.applyAsLong(number(block, row));
        }
        return values;
    }

    private long[] sellers(EventBlock block) {
        long[] values = new long[block.size()];
        for (int row : block.rowsOf(EventKind.AUCTION)) {
            long bits = Draw.bits(number(block, row), Draw.SECOND_REFERENCE);
            values[row] = sellers.id(bits, peopleBefore(block) + block.pattern().people()[row]);
        }
        return values;
    }

    /** By row, an index into {@link TextPool#CHANNELS}; without meaning where an event is no bid. */
    int[] channels(EventBlock block) {
        long[] drawn = bits(Draw.CHOICE, block);
        int[] channels = new int[block.size()];
        for (int row = 0; row < channels.length; row++) {
            channels[row] = Bids.channel(drawn[row]);
        }
        return channels;
    }

    private static EventTexts ofChannels(TextPool pool, EventBlock block) {
        int[] starts = new int[block.size()];
        int[] ends = new int[block.size()];
        int[] channels = block.channels();
        for (int row = 0; row < starts.length; row++) {
            starts[row] = pool.start(channels[row]);
            ends[row] = pool.end(channels[row]);
        }
        return ofBids(pool.bytes(), starts, ends, block);
    }

    private EventTexts extrasOfBids(EventBlock block) {
        int[] starts = new int[block.size()];
        int[] ends = new int[block.size()];
        long[] drawn = bits(Draw.EXTRA, block);
        Extra extra = Bids.extra(settings.averageBytes().bid());
        for (int row = 0; row < starts.length; row++) {
            int length = extra.length(drawn[row]);
            starts[row] = TextPool.cut(drawn[row], length);
            ends[row] = starts[row] + length;
        }
        return ofBids(TextPool.EXTRA, starts, ends, block);
    }

    /** Most events are bids: all get a text, as the JIT makes vectors of such a loop, and those that are none lose it again. */
    private static EventTexts ofBids(byte[] bytes, int[] starts, int[] ends, EventBlock block) {
        for (EventKind other : List.of(EventKind.PERSON, EventKind.AUCTION)) {
            for (int row : block.rowsOf(other)) {
                ends[row] = starts[row];
            }
        }
        return new EventTexts(bytes, starts, ends, true);
    }

    /** Texts that are cut from a long one and trimmed, as Nexmark does. */
    private EventTexts cuts(byte[] from, int draw, EventField field, EventBlock block) {
        int[] starts = new int[block.size()];
        int[] ends = new int[block.size()];
        for (int row : block.rowsOf(field.kind())) {
            long number = number(block, row);
            int length = length(field, number);
            int start = TextPool.cut(Draw.bits(number, draw), length);
            int end = start + length;
            while (start < end && from[start] == ' ') {
                start++;
            }
            while (start < end && from[end - 1] == ' ') {
                end--;
            }
            starts[row] = start;
            ends[row] = end;
        }
        return new EventTexts(from, starts, ends, true);
    }

    private int length(EventField field, long number) {
        return switch (field) {
            case PERSON_EXTRA ->
                People.extraLength(number, settings.averageBytes().person());
            case AUCTION_EXTRA ->
                Auctions.extraLength(number, settings.averageBytes().auction());
            case AUCTION_ITEM_NAME -> Auctions.itemNameLength(number);
            case AUCTION_DESCRIPTION -> Auctions.descriptionLength(number);
            default -> throw new IllegalArgumentException(field + " is not cut from a longer text");
        };
    }

    private EventTexts written(EventBlock block, ObjLongConsumer<ByteSink> writer) {
        int[] starts = new int[block.size()];
        int[] ends = new int[block.size()];
        text.clear();
        for (int row : block.rowsOf(EventKind.PERSON)) {
            starts[row] = text.size();
            writer.accept(text, number(block, row));
            ends[row] = text.size();
        }
        return new EventTexts(text.toByteArray(), starts, ends, false);
    }
}
