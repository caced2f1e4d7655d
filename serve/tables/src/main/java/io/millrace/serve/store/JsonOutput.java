package io.millrace.serve.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/** A growing buffer for the JSON of one row. Strings get the escapes that Flink's {@code json} format writes. */
final class JsonOutput {
    private static final byte[] HEX = "0123456789ABCDEF".getBytes(US_ASCII);

    private byte[] bytes;
    private int size;

    JsonOutput(int capacity) {
        bytes = new byte[capacity];
    }

    private void reserve(int more) {
        if (size + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(size + more, 2 * bytes.length));
        }
    }

    JsonOutput put(char ascii) {
        reserve(1);
        bytes[size++] = (byte) ascii;
        return this;
    }

    JsonOutput put(byte[] raw) {
        return put(raw, 0, raw.length);
    }

    JsonOutput put(byte[] raw, int from, int to) {
        reserve(to - from);
        System.arraycopy(raw, from, bytes, size, to - from);
        size += to - from;
        return this;
    }

    JsonOutput ascii(String text) {
        return put(text.getBytes(US_ASCII));
    }

    JsonOutput number(long value) {
        if (value >= 0) {
            return digits(value, 1);
        }
        return value == Long.MIN_VALUE ? ascii(Long.toString(value)) : put('-').digits(-value, 1);
    }

    /** As {@link java.math.BigDecimal#toPlainString} writes it; it has at most 18 digits. */
    JsonOutput decimal(long unscaled, int scale) {
        if (scale == 0) {
            return number(unscaled);
        }
        if (unscaled < 0) {
            put('-');
        }
        long unit = JsonLengths.powerOfTen(scale);
        long magnitude = Math.abs(unscaled);
        return digits(magnitude / unit, 1).put('.').digits(magnitude % unit, scale);
    }

    /** A number that is not negative, padded with leading zeros. */
    JsonOutput digits(long value, int minDigits) {
        int count = Math.max(JsonLengths.digits(value), minDigits);
        reserve(count);
        long rest = value;
        for (int at = size + count - 1; at >= size; at--) {
            bytes[at] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        size += count;
        return this;
    }

    /** Valid UTF-8 as a JSON string. */
    JsonOutput quoted(byte[] text) {
        put('"');
        int copied = 0;
        for (int at = 0; at < text.length; at++) {
            byte next = text[at];
            if ((next & 0xF8) == 0xF0) {
                put(text, copied, at);
                String pair = new String(text, at, 4, UTF_8);
                escape(pair.charAt(0));
                escape(pair.charAt(1));
                copied = at + 4;
            } else if (next >= 0 && (next < ' ' || next == '"' || next == '\\')) {
                put(text, copied, at);
                escape((char) next);
                copied = at + 1;
            }
        }
        return put(text, copied, text.length).put('"');
    }

    private void escape(char unit) {
        put('\\');
        int known = "\"\\\b\f\n\r\t".indexOf(unit);
        if (known >= 0) {
            put("\"\\bfnrt".charAt(known));
            return;
        }
        put('u');
        for (int shift = 12; shift >= 0; shift -= 4) {
            put((char) HEX[(unit >> shift) & 0xF]);
        }
    }

    int size() {
        return size;
    }

    /** The buffer, which is valid up to {@link #size} and until more is written. */
    byte[] bytes() {
        return bytes;
    }

    JsonOutput clear() {
        size = 0;
        return this;
    }

    boolean matches(byte[] other) {
        return matches(other, 0, other.length);
    }

    boolean matches(byte[] other, int from, int to) {
        return Arrays.equals(bytes, 0, size, other, from, to);
    }

    byte[] toByteArray() {
        return Arrays.copyOf(bytes, size);
    }
}
