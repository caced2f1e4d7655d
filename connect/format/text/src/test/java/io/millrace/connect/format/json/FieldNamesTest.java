package io.millrace.connect.format.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.format.DecodeException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Names that are remembered by their order are told from others of the same length, the same start and the same end. */
class FieldNamesTest {
    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMN";

    @Test
    void tellsNamesOfAllLengthsThatDifferInOneByte() throws Exception {
        for (int length = 1; length <= LETTERS.length(); length++) {
            String name = LETTERS.substring(0, length);
            FieldNames names = new FieldNames(List.of(name, "x"));
            for (int at = 0; at < length; at++) {
                String other = name.substring(0, at) + '_' + name.substring(at + 1);
                // The objects before and behind are remembered; the one between is like them but for a byte.
                assertThat(read(names, object("", name, "x", name))).containsExactly(0, 1, 0);
                assertThat(read(names, object("", other, "x", other))).containsExactly(-1, 1, -1);
                assertThat(read(names, object("", other, "x", name))).containsExactly(-1, 1, 0);
                assertThat(read(names, object("", name, "x", other))).containsExactly(0, 1, -1);
            }
        }
    }

    @Test
    void tellsNamesThatAreTheStartOfAnother() throws Exception {
        FieldNames names = new FieldNames(List.of("", "a", "ab", "abcdefgh", "abcdefghijkl", "abcdefghijklm"));
        for (int i = 0; i < 2; i++) {
            assertThat(read(names, object("", "abcdefghijklm", "abcdefgh"))).containsExactly(5, 3);
            assertThat(read(names, object("", "abcdefghijkl", "abcdefghi"))).containsExactly(4, -1);
            assertThat(read(names, object("", "", "a"))).containsExactly(0, 1);
            assertThat(read(names, object("", "ab", ""))).containsExactly(2, 0);
        }
    }

    @Test
    void whiteSpaceAnywhereChangesNothing() throws Exception {
        FieldNames names = new FieldNames(List.of("first", "second_name", "b"));
        for (String space : List.of("", " ", "", "\n\t ", " ", "")) {
            assertThat(read(names, object(space, "first", "other", "second_name", "b")))
                    .containsExactly(0, -1, 1, 2);
            assertThat(read(names, "{" + space + "}")).isEmpty();
        }
    }

    @Test
    void orderMayChangeAndNamesMayComeTwiceOrNotAtAll() throws Exception {
        FieldNames names = new FieldNames(List.of("a", "b", "c"));
        assertThat(read(names, object("", "a", "b", "c"))).containsExactly(0, 1, 2);
        assertThat(read(names, object("", "a", "c"))).containsExactly(0, 2);
        assertThat(read(names, object("", "c", "b", "a", "a", "b"))).containsExactly(2, 1, 0, 0, 1);
        assertThat(read(names, object("", "b"))).containsExactly(1);
        assertThat(read(names, object("", "a", "b", "c"))).containsExactly(0, 1, 2);
    }

    @Test
    void escapedNamesAreNotTakenForTheirBytes() throws Exception {
        FieldNames names = new FieldNames(List.of("a\"b", "größe", "x"));
        for (int i = 0; i < 2; i++) {
            assertThat(read(names, object("", "a\\\"b", "größe", "x"))).containsExactly(0, 1, 2);
            assertThat(read(names, object("", "a\\u0022b", "gr\\u00f6\\u00dfe", "\\u0078")))
                    .containsExactly(0, 1, 2);
        }
    }

    @Test
    void moreNamesThanAreRemembered() throws Exception {
        List<String> wanted = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            wanted.add("field" + i);
        }
        FieldNames names = new FieldNames(List.copyOf(wanted));
        String object = object("", wanted.toArray(String[]::new));
        for (int i = 0; i < 2; i++) {
            List<Integer> read = read(names, object);
            assertThat(read).hasSize(600).isSorted().doesNotHaveDuplicates();
        }
    }

    private static String object(String space, String... names) {
        StringBuilder text = new StringBuilder("{");
        for (int i = 0; i < names.length; i++) {
            text.append(i == 0 ? space : space + "," + space);
            text.append('"').append(names[i]).append('"').append(space).append(':');
            text.append(space).append("1").append(space);
        }
        return text.append('}').toString();
    }

    /** The array has room after the object, without which remembered names are not tried. */
    private static List<Integer> read(FieldNames names, String object) throws DecodeException {
        JsonCursor cursor = new JsonCursor();
        byte[] bytes = object.getBytes(StandardCharsets.UTF_8);
        cursor.reset(Arrays.copyOf(bytes, bytes.length + 16), 0, bytes.length);
        List<Integer> fields = new ArrayList<>();
        cursor.descend();
        for (int field = names.next(cursor, 0); field != FieldNames.NONE; field = names.next(cursor, fields.size())) {
            fields.add(field);
            cursor.skipValue();
        }
        assertThat(cursor.position).isEqualTo(bytes.length);
        assertThat(cursor.depth).isZero();
        return fields;
    }
}
