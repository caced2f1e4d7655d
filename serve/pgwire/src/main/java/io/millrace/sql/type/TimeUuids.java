package io.millrace.sql.type;

import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.UUID;

/** The UUIDs of RFC 9562 that contain the time. The rest is random. */
public final class TimeUuids {
    /** From 1582-10-15 to 1970, in units of 100 nanoseconds. */
    private static final long GREGORIAN_OFFSET = 122_192_928_000_000_000L;
    /** Marks a node that is not a network address. */
    private static final long MULTICAST = 1L << 40;

    private TimeUuids() {}

    public static UUID version1(Instant now) {
        long time = GREGORIAN_OFFSET + now.getEpochSecond() * 10_000_000 + now.getNano() / 100;
        return new UUID(
                (time << 32) | ((time >>> 16) & 0xFFFF_0000L) | 0x1000 | (time >>> 48),
                UUID.randomUUID().getLeastSignificantBits() | MULTICAST);
    }

    public static UUID version7(Instant now) {
        long fraction = now.get(ChronoField.NANO_OF_SECOND) % 1_000_000 * 4_096L / 1_000_000;
        return new UUID(
                (now.toEpochMilli() << 16) | 0x7000 | fraction,
                UUID.randomUUID().getLeastSignificantBits());
    }
}
