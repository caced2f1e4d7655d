package io.millrace.app.sqltest.syntax;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One statement of a test. */
public sealed interface Step {
    /** The first token. */
    Place place();

    /** A step that gives a table its input. */
    sealed interface Write extends Step {
        Name table();
    }

    /** A step that checks a result. */
    sealed interface Expectation extends Step {
        /** The last token before what is expected. */
        Place head();
    }

    /** {@code column = value}; in a condition, NULL equals NULL. */
    record Pair(Name column, Literal value) {}

    /** A row in parentheses. In a list of changes it can be one that was removed. */
    record Row(boolean isRemoved, List<Literal> values, Place place) {}

    /** A raw event; NULL stands for a missing key or value. */
    record Event(Literal key, Literal value) {}

    /** {@code INSERT INTO table [(columns)] VALUES rows}. */
    record Insert(Place place, Name table, List<Name> columns, List<Row> rows) implements Write {}

    /** {@code INSERT INTO table [(columns)] SELECT …}. */
    record InsertSelect(Place place, Name table, List<Name> columns, Literal query) implements Write {}

    /** {@code INSERT INTO table EVENTS events}. */
    record InsertEvents(Place place, Name table, List<Event> events) implements Write {}

    /** {@code UPDATE table SET assignments [WHERE conditions]}. */
    record Update(Place place, Name table, List<Pair> assignments, List<Pair> conditions) implements Write {}

    /** {@code DELETE FROM table [WHERE conditions]}. */
    record Delete(Place place, Name table, List<Pair> conditions) implements Write {}

    /** {@code ADVANCE WATERMARK [FOR table] TO time}. */
    record AdvanceWatermark(Place place, @Nullable Name table, Literal time) implements Step {}

    /** {@code ADVANCE CLOCK TO time}. */
    record AdvanceClockTo(Place place, Literal time) implements Step {}

    /** {@code ADVANCE CLOCK BY INTERVAL 'n' unit}. */
    record AdvanceClockBy(Place place, Duration interval) implements Step {}

    /**
     * {@code SET ROLE name}, or {@code RESET ROLE}.
     *
     * @param name null for an operator
     */
    record SetRole(Place place, @Nullable String name) implements Step {}

    /** {@code SET request.jwt.claims = 'json'}. */
    record SetClaims(Place place, JsonNode claims) implements Step {}

    /**
     * {@code EXPECT [CHANGES IN] table [(columns)] [VALUES rows | EMPTY | DENIED]}.
     *
     * @param rows null if they are yet to be recorded
     */
    record ExpectRows(
            Place place,
            Place head,
            boolean ofChanges,
            Name table,
            List<Name> columns,
            @Nullable List<Row> rows,
            boolean isDenied)
            implements Expectation {}

    /**
     * {@code EXPECT DEAD LETTERS [reasons | EMPTY]}.
     *
     * @param reasons a part of the reason of each dead letter; null if they are yet to be recorded
     */
    record ExpectDeadLetters(
            Place place, Place head, @Nullable List<String> reasons) implements Expectation {}
}
