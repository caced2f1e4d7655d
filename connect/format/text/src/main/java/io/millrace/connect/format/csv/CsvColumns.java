package io.millrace.connect.format.csv;

import java.text.Normalizer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Where the columns of a table stand in the records of a file.
 *
 * @param positions by column, its place in a record
 * @param width fields of a record
 * @param padded whether nothing is meant by empty fields behind them, and by records that are empty altogether: spreadsheets
 *     leave both
 * @param refusal why no record can be read, if that is so
 */
record CsvColumns(
        int[] positions,
        int width,
        boolean padded,
        @Nullable String refusal) {

    /** As declared: without a header, or in an event of Kafka. */
    static CsvColumns declared(int count) {
        int[] positions = new int[count];
        Arrays.setAll(positions, i -> i);
        return new CsvColumns(positions, count, false, null);
    }

    static CsvColumns refused(String reason) {
        return new CsvColumns(new int[0], 0, false, reason);
    }

    /** As a header names them; -1 for a column that it does not name, or names twice. */
    static int[] find(List<String> columns, List<String> header) {
        List<String> names = header.stream().map(String::strip).toList();
        List<String> plainColumns = columns.stream().map(CsvColumns::plain).toList();
        List<String> plainHeader = names.stream().map(CsvColumns::plain).toList();
        int[] positions = new int[columns.size()];
        for (int i = 0; i < positions.length; i++) {
            positions[i] = only(names, columns.get(i));
            if (positions[i] < 0 && only(plainColumns, plainColumns.get(i)) == i) {
                positions[i] = only(plainHeader, plainColumns.get(i));
            }
        }
        return positions;
    }

    private static int only(List<String> names, String name) {
        int first = names.indexOf(name);
        return first == names.lastIndexOf(name) ? first : -1;
    }

    /** {@code Order ID}, {@code order-id} and {@code order_id} name the same column. */
    private static String plain(String name) {
        StringBuilder letters = new StringBuilder();
        Normalizer.normalize(name, Normalizer.Form.NFC) // macOS has accents apart from their letters
                .toLowerCase(Locale.ROOT)
                .codePoints()
                .filter(Character::isLetterOrDigit)
                .forEach(letters::appendCodePoint);
        return letters.isEmpty() ? name : letters.toString();
    }
}
