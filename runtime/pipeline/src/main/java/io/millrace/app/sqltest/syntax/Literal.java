package io.millrace.app.sqltest.syntax;

import java.util.List;

/**
 * A constant as it is written. It gets its type from the column that it is for.
 *
 * @param text the digits of a number, the content of a string, the hexadecimal digits of bytes, {@code TRUE} or {@code FALSE}
 * @param elements of an array or row; the keys and values of a map, alternating
 */
public record Literal(Kind kind, String text, List<Literal> elements, Place place) {
    /** The form of a literal. Dates and times are strings. */
    public enum Kind {
        NULL,
        BOOLEAN,
        NUMBER,
        STRING,
        BYTES,
        ARRAY,
        MAP,
        ROW,
        /** Its text is SQL, which has to be computed first. */
        EXPRESSION
    }

    public static Literal scalar(Kind kind, String text, Place place) {
        return new Literal(kind, text, List.of(), place);
    }
}
