package io.millrace.connect.format;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Matches the fields of events with columns. PostgreSQL's dialect folds the column {@code customerId} to lower case, and it still has to get that
 * field. Like PostgreSQL, this folds only the letters of ASCII.
 */
public final class FieldSpelling {
    private FieldSpelling() {}

    /**
     * The field with a column's name, else the one whose name differs only in case, unless another column's does too.
     *
     * @return null if there is none
     * @throws DecodeException if several fields could be meant
     */
    public static @Nullable String fieldOf(String column, List<String> columns, List<String> fields)
            throws DecodeException {
        if (fields.contains(column)) {
            return column;
        }
        List<String> alike =
                fields.stream().filter(field -> areAlike(field, column)).toList();
        if (alike.isEmpty() || !isUnique(column, columns)) {
            return null;
        } else if (alike.size() > 1) {
            throw ambiguous(column);
        }
        return alike.get(0);
    }

    /** Whether no other column has this name in another case. */
    public static boolean isUnique(String column, List<String> columns) {
        return columns.stream().filter(other -> areAlike(other, column)).count() == 1;
    }

    public static DecodeException ambiguous(String column) {
        return new DecodeException("several fields could be '" + column + "', and none has exactly that name");
    }

    private static boolean areAlike(String one, String other) {
        if (one.length() != other.length()) {
            return false;
        }
        for (int i = 0; i < one.length(); i++) {
            if (folded(one.charAt(i)) != folded(other.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    /** @param character or a byte of UTF-8 */
    public static int folded(int character) {
        return character >= 'A' && character <= 'Z' ? character + ('a' - 'A') : character;
    }
}
