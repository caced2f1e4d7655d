package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How a value of a key is written in SQL so that the database finds exactly the rows behind it in its own order. */
enum SqlDialect {
    POSTGRES {
        private static final Set<String> EXACT = Set.of(
                "INT2",
                "INT4",
                "INT8",
                "SMALLSERIAL",
                "SERIAL",
                "BIGSERIAL",
                "NUMERIC",
                "TEXT",
                "VARCHAR",
                "BPCHAR",
                "UUID",
                "DATE",
                "TIMESTAMP",
                "TIMESTAMPTZ");

        /** Text without a type takes that of the column. */
        @Override
        @Nullable
        String literal(String type, JsonNode value) {
            // Infinity is stored as the year 1 or 9999, and ISO 8601 writes the years beyond them differently.
            if (type.matches("DATE|TIMESTAMP(TZ)?") && !value.asText().matches("(?!000[01]|9999)\\d{4}-.*")) {
                return null;
            }
            return EXACT.contains(type) ? "'" + value.asText().replace("'", "''") + "'" : null;
        }
    },

    /** Of MariaDB, too. */
    MYSQL {
        private static final Set<String> NUMBERS =
                Set.of("TINYINT", "SMALLINT", "MEDIUMINT", "INT", "INTEGER", "BIGINT", "DECIMAL", "NUMERIC");
        private static final Set<String> TEXTS = Set.of("CHAR", "VARCHAR");
        private static final Set<String> TIMES = Set.of("DATE", "DATETIME", "UUID");

        /** A number in quotes would be compared as a DOUBLE, and the kind of quotes depends on a mode. */
        @Override
        @Nullable
        String literal(String type, JsonNode value) {
            String first = type.split(" ")[0]; // BIGINT UNSIGNED
            String text = value.asText();
            if (NUMBERS.contains(first)) {
                return text;
            } else if (TEXTS.contains(first)) {
                return "_utf8mb4 x'" + HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)) + "'";
            }
            return TIMES.contains(first) ? "'" + text + "'" : null;
        }
    };

    /**
     * A value of a column in SQL.
     *
     * @param type its name in the database, in capital letters
     * @return null where an order or a literal of the type is not certain, as for ENUM
     */
    abstract @Nullable String literal(String type, JsonNode value);

    /** A name in the database's quotes. */
    final String quoted(String name) {
        String quote = this == POSTGRES ? "\"" : "`";
        return quote + name.replace(quote, quote + quote) + quote;
    }

    final @Nullable String of(@Nullable String type, JsonNode value) {
        return type == null || value.isNull() ? null : literal(type.toUpperCase(Locale.ROOT), value);
    }
}
