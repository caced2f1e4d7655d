package io.millrace.sql.table;

import io.millrace.base.Json;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the values of some columns out of the rows of look-ups and subscriptions. The table has checked that each row is a
 * JSON object, so this only looks for where values end. Immutable.
 */
public final class JsonFields {

    private final byte[][] names;
    private final boolean[] staysJson;

    public JsonFields(List<ResultColumn> columns) {
        names = new byte[columns.size()][];
        staysJson = new boolean[names.length];
        for (int i = 0; i < names.length; i++) {
            names[i] = columns.get(i).name().getBytes(StandardCharsets.UTF_8);
            staysJson[i] = columns.get(i).type().base() == BaseType.JSON;
        }
    }

    /** Gives each column its value in UTF-8: a string without quotes and escapes, all else as it is; null if it is null or absent. */
    public void read(byte[] row, byte[] @Nullable [] values) {
        Arrays.fill(values, null);
        int missing = names.length;
        int at = 0;
        while (missing > 0 && at < row.length) {
            if (row[at] != '"') {
                at++;
                continue;
            }
            int nameEnd = endOfString(row, at);
            int column = column(row, at, nameEnd);
            int start = skipSpace(row, skipSpace(row, nameEnd) + 1);
            at = endOfValue(row, start);
            if (column >= 0) {
                missing -= values[column] == null ? 1 : 0;
                values[column] = staysJson[column] && row[start] != 'n'
                        ? Arrays.copyOfRange(row, start, at)
                        : value(row, start, at);
            }
        }
    }

    /** The elements of a JSON array, in the same form. */
    public static List<byte @Nullable []> elements(byte[] array) {
        if (array.length == 0 || array[0] != '[') {
            throw new IllegalArgumentException("not an array");
        }
        List<byte @Nullable []> elements = new ArrayList<>();
        int at = skipSpace(array, 1);
        while (array[at] != ']') {
            int start = array[at] == ',' ? skipSpace(array, at + 1) : at;
            int end = endOfValue(array, start);
            elements.add(value(array, start, end));
            at = skipSpace(array, end);
        }
        return elements;
    }

    private int column(byte[] row, int start, int end) {
        if (hasEscape(row, start, end)) {
            byte[] name = unescaped(row, start, end);
            return indexOf(name, 0, name.length);
        }
        return indexOf(row, start + 1, end - 1);
    }

    private int indexOf(byte[] bytes, int start, int end) {
        for (int i = 0; i < names.length; i++) {
            if (names[i].length == end - start && Arrays.equals(names[i], 0, end - start, bytes, start, end)) {
                return i;
            }
        }
        return -1;
    }

    private static byte @Nullable [] value(byte[] json, int start, int end) {
        if (json[start] != '"') {
            return json[start] == 'n' ? null : Arrays.copyOfRange(json, start, end);
        }
        return hasEscape(json, start, end) ? unescaped(json, start, end) : Arrays.copyOfRange(json, start + 1, end - 1);
    }

    private static boolean hasEscape(byte[] json, int start, int end) {
        for (int at = start; at < end; at++) {
            if (json[at] == '\\') {
                return true;
            }
        }
        return false;
    }

    private static byte[] unescaped(byte[] json, int start, int end) {
        try {
            return Json.mapper()
                    .readValue(json, start, end - start, String.class)
                    .getBytes(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static int skipSpace(byte[] json, int start) {
        int at = start;
        while (json[at] <= ' ') {
            at++;
        }
        return at;
    }

    private static int endOfString(byte[] json, int start) {
        int at = start + 1;
        while (json[at] != '"') {
            at += json[at] == '\\' ? 2 : 1;
        }
        return at + 1;
    }

    private static int endOfValue(byte[] json, int start) {
        int depth = 0;
        int at = start;
        do {
            byte c = json[at];
            depth += c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
            at = c == '"' ? endOfString(json, at) : at + 1;
        } while (depth > 0 || (json[at] > ' ' && json[at] != ',' && json[at] != '}' && json[at] != ']'));
        return at;
    }
}
