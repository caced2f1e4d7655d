package io.millrace.connect.cdc;

import com.fasterxml.jackson.core.io.NumberOutput;
import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonBinary;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonFormatter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.Locale;

/** Prints MySQL's binary JSON as the server does, so that a value has the same text in a change as in the copy. */
final class MysqlJsonText implements JsonFormatter {
    /** The server prints a double with an exponent if it would need more zeros than about this. */
    private static final int PLAIN_DIGITS = 15;

    private static final Base64.Encoder BASE64 = Base64.getMimeEncoder(76, "\n".getBytes(StandardCharsets.UTF_8));

    private final StringBuilder text = new StringBuilder();

    private MysqlJsonText() {}

    /** No bytes stand for the JSON null. */
    static String of(byte[] binary) {
        if (binary.length == 0) {
            return "null";
        }
        MysqlJsonText printer = new MysqlJsonText();
        try {
            JsonBinary.parse(binary, printer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return printer.text.toString();
    }

    @Override
    public void beginObject(int size) {
        text.append('{');
    }

    @Override
    public void beginArray(int size) {
        text.append('[');
    }

    @Override
    public void endObject() {
        text.append('}');
    }

    @Override
    public void endArray() {
        text.append(']');
    }

    @Override
    public void nextEntry() {
        text.append(", ");
    }

    @Override
    public void name(String name) {
        value(name);
        text.append(": ");
    }

    @Override
    public void value(String value) {
        text.append('"');
        for (int i = 0; i < value.length(); i++) {
            char each = value.charAt(i);
            int escape = "\"\\\b\f\n\r\t".indexOf(each);
            if (escape >= 0) {
                text.append('\\').append("\"\\bfnrt".charAt(escape));
            } else if (each < ' ') {
                format("\\u%04x", (int) each);
            } else {
                text.append(each);
            }
        }
        text.append('"');
    }

    @Override
    public void value(int value) {
        text.append(value);
    }

    @Override
    public void value(long value) {
        text.append(value);
    }

    @Override
    public void value(BigInteger value) {
        text.append(value);
    }

    @Override
    public void value(double value) {
        BigDecimal shortest = new BigDecimal(NumberOutput.toString(Math.abs(value), true)).stripTrailingZeros();
        int exponent = shortest.precision() - shortest.scale() - 1;
        text.append(Math.copySign(1, value) < 0 ? "-" : "");
        if (exponent >= -PLAIN_DIGITS && (exponent < PLAIN_DIGITS || shortest.scale() > 0)) {
            text.append(shortest.toPlainString()).append(shortest.scale() > 0 ? "" : ".0");
        } else {
            text.append(shortest.movePointLeft(exponent).stripTrailingZeros().toPlainString());
            text.append('e').append(exponent);
        }
    }

    @Override
    public void value(BigDecimal value) {
        text.append(value.toPlainString());
    }

    @Override
    public void value(boolean value) {
        text.append(value);
    }

    @Override
    public void valueNull() {
        text.append("null");
    }

    @Override
    public void valueYear(int year) {
        text.append(year);
    }

    @Override
    public void valueDate(int year, int month, int day) {
        format("\"%04d-%02d-%02d\"", year, month, day);
    }

    @Override
    public void valueDatetime(int year, int month, int day, int hour, int minute, int second, int micros) {
        format("\"%04d-%02d-%02d %02d:%02d:%02d.%06d\"", year, month, day, hour, minute, second, micros);
    }

    @Override
    public void valueTime(int hour, int minute, int second, int micros) {
        format("\"%02d:%02d:%02d.%06d\"", hour, minute, second, micros);
    }

    @Override
    public void valueTimestamp(long seconds, int micros) {
        LocalDateTime time = LocalDateTime.ofEpochSecond(seconds, 0, ZoneOffset.UTC);
        format("\"%1$tF %1$tT.%2$06d\"", time, micros);
    }

    @Override
    public void valueOpaque(ColumnType type, byte[] value) {
        value("base64:type" + type.getCode() + ":" + BASE64.encodeToString(value));
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation's library is not a dependency
    private void format(String pattern, Object... values) {
        text.append(String.format(Locale.ROOT, pattern, values));
    }
}
