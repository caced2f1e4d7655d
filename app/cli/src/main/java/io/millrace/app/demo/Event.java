package io.millrace.app.demo;

import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Map;

/**
 * An event of a use case.
 *
 * @param time when a replay sends it
 * @param fields what its JSON has
 */
public record Event(LocalDateTime time, Map<String, Object> fields) {
    /** Reads {@code 2019-01-01 00:12:26}. */
    static LocalDateTime parseTime(String text) {
        return LocalDateTime.parse(text.replace(' ', 'T'));
    }

    /** A time as the format {@code json} reads it. */
    static String text(LocalDateTime time) {
        return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time).replace('T', ' ');
    }
}
