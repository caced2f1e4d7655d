package io.millrace.bench.event;

/** The fields of auctions. */
final class Auctions {
    /** Auctions that are open at any time, on average. */
    static final int IN_FLIGHT = 100;

    private static final int FIRST_CATEGORY = 10;
    private static final int CATEGORIES = 5;

    /** Texts are shorter than that. */
    private static final int ITEM_NAME_BELOW = 20;

    private static final int DESCRIPTION_BELOW = 100;

    private final EventSettings settings;

    /** Events until as many auctions as are in flight have come. */
    private final long eventsOfFlight;

    Auctions(EventSettings settings) {
        this.settings = settings;
        this.eventsOfFlight = (long) IN_FLIGHT
                * settings.proportions().group()
                / settings.proportions().auctions();
    }

    static long category(long number) {
        return (long) FIRST_CATEGORY + Draw.upper(Draw.bits(number, Draw.CHOICE), CATEGORIES);
    }

    static long initialBid(long number) {
        return Prices.of(Draw.bits(number, Draw.PRICE));
    }

    static long reserve(long number) {
        return initialBid(number) + Prices.of(Draw.bits(number, Draw.SECOND_PRICE));
    }

    /** On average when as many further auctions as are in flight have come. */
    long expiresMillis(long number) {
        long time = settings.timeMillis(number);
        long horizon = settings.timeMillis(number + eventsOfFlight) - time;
        int bound = (int) Math.min(Math.max(horizon * 2, 1), Integer.MAX_VALUE);
        return time + 1 + Draw.upper(Draw.bits(number, Draw.DURATION), bound);
    }

    static int itemNameLength(long number) {
        return TextPool.randomLength(Draw.bits(number, Draw.NAME), ITEM_NAME_BELOW);
    }

    static int descriptionLength(long number) {
        return TextPool.randomLength(Draw.bits(number, Draw.DESCRIPTION), DESCRIPTION_BELOW);
    }

    static int extraLength(long number, int averageBytes) {
        int used = 6 * Long.BYTES + itemNameLength(number) + descriptionLength(number);
        return Extra.of(used, averageBytes).length(Draw.bits(number, Draw.EXTRA));
    }
}
