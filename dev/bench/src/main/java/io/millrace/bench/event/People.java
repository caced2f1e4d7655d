package io.millrace.bench.event;

import io.millrace.connect.format.ByteSink;

/** The fields of people. */
final class People {
    /** Only the newest so many people sell and bid. */
    static final int ACTIVE = 1000;

    /** Parts of e-mail addresses are shorter than that. */
    private static final int USER_BELOW = 7;

    private static final int HOST_BELOW = 5;
    private static final String DOMAIN = ".com";

    /** Four times four digits with blanks between them. */
    private static final int CARD_LENGTH = 19;

    private People() {}

    private static int nameLength(long bits) {
        return TextPool.FIRST_NAMES.get(Draw.upper(bits, TextPool.FIRST_NAMES.size())).length
                + 1
                + TextPool.LAST_NAMES.get(Draw.lower(bits, TextPool.LAST_NAMES.size())).length;
    }

    static void name(long number, ByteSink sink) {
        long bits = Draw.bits(number, Draw.NAME);
        sink.put(TextPool.FIRST_NAMES.get(Draw.upper(bits, TextPool.FIRST_NAMES.size())));
        sink.put((byte) ' ');
        sink.put(TextPool.LAST_NAMES.get(Draw.lower(bits, TextPool.LAST_NAMES.size())));
    }

    static void emailAddress(long number, ByteSink sink) {
        long bits = Draw.bits(number, Draw.EMAIL);
        TextPool.appendRandom(sink, bits, USER_BELOW, ' ');
        sink.put((byte) '@');
        TextPool.appendRandom(sink, Draw.next(bits), HOST_BELOW, ' ');
        sink.putAscii(DOMAIN);
    }

    private static int emailAddressLength(long bits) {
        return TextPool.randomLength(bits, USER_BELOW)
                + 1
                + TextPool.randomLength(Draw.next(bits), HOST_BELOW)
                + DOMAIN.length();
    }

    /** Four times four digits. */
    static void creditCard(long number, ByteSink sink) {
        long bits = Draw.bits(number, Draw.CARD);
        for (int part = 0; part < 4; part++) {
            if (part > 0) {
                sink.put((byte) ' ');
            }
            bits = Draw.next(bits);
            int digits = 10_000 + Draw.upper(bits, 10_000);
            for (int power = 1_000; power > 0; power /= 10) {
                sink.put((byte) ('0' + digits / power % 10));
            }
        }
    }

    static byte[] city(long number) {
        return TextPool.CITIES.get(Draw.upper(Draw.bits(number, Draw.CITY), TextPool.CITIES.size()));
    }

    static byte[] state(long number) {
        return TextPool.STATES.get(Draw.upper(Draw.bits(number, Draw.STATE), TextPool.STATES.size()));
    }

    static int extraLength(long number, int averageBytes) {
        int used = Long.BYTES
                + nameLength(Draw.bits(number, Draw.NAME))
                + emailAddressLength(Draw.bits(number, Draw.EMAIL))
                + CARD_LENGTH
                + city(number).length
                + state(number).length;
        return Extra.of(used, averageBytes).length(Draw.bits(number, Draw.EXTRA));
    }
}
