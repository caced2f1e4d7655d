package io.millrace.conformance;

import java.util.Locale;

/** How a program fares on the engine; a later constant is better. */
enum Outcome {
    /** Runs natively and gives a wrong table, an error, or other changes after a restore. */
    FAILS,
    /** The engine lacks a node or a function. */
    UNSUPPORTED,
    /** Runs natively and gives something else than Flink's test expects, for a reason that the page explains. */
    DIVERGES,
    /** Runs natively, and gives the changes and the table that Flink's test expects. */
    NATIVE,
    /** Flink's test expects that planning fails, and it does, with the error expected. */
    REFUSED;

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Outcome parse(String text) {
        return valueOf(text.toUpperCase(Locale.ROOT));
    }
}
