package io.millrace.serve.notify;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One message about alerts of one source; as JSON, the body of a webhook.
 *
 * @param id the same in every attempt, also after a restart
 * @param group the values that its alerts were grouped by
 * @param url the page with these alerts
 */
public record Notification(
        String id,
        long createdMillis,
        String pipeline,
        String source,
        Map<String, String> group,
        List<Item> alerts,
        String url) {
    /** More than this nobody reads in a chat or a mail. */
    private static final int LISTED = 20;

    /** What is said of an alert. */
    public enum Status {
        FIRING,
        REMINDER,
        RESOLVED;

        @com.fasterxml.jackson.annotation.JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** An alert in a message; {@code count} is the number of rows behind it. */
    public record Item(
            String id,
            Status status,
            String severity,
            String title,
            String text,
            Map<String, String> labels,
            JsonNode row,
            long count,
            long startedMillis,
            @Nullable Long resolvedMillis) {
        String headline() {
            return switch (status) {
                case FIRING -> "[" + severity + "] " + title;
                case REMINDER -> "[still " + severity + "] " + title;
                case RESOLVED -> "[resolved] " + title;
            };
        }
    }

    /** One line, whatever the rows hold. */
    String subject() {
        long resolved = alerts.stream()
                .filter(alert -> alert.status() == Status.RESOLVED)
                .count();
        List<String> counts = new ArrayList<>();
        if (resolved < alerts.size()) {
            counts.add((alerts.size() - resolved) + " firing");
        }
        if (resolved > 0) {
            counts.add(resolved + " resolved");
        }
        String subject = alerts.size() == 1
                ? alerts.get(0).headline()
                : source + (group.isEmpty() ? "" : " (" + String.join(", ", group.values()) + ")") + ": "
                        + String.join(", ", counts);
        return subject.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]+", " ");
    }

    /** What stands below the subject; short enough for every chat. */
    List<String> paragraphs() {
        List<String> paragraphs = new ArrayList<>();
        int characters = 0;
        for (Item alert : alerts) {
            if (paragraphs.size() == LISTED || characters > 4000) {
                paragraphs.add("… and " + (alerts.size() - paragraphs.size()) + " more.");
                break;
            }
            String paragraph = alerts.size() == 1 ? alert.text() : alert.headline() + "\n" + alert.text();
            paragraphs.add(paragraph.strip());
            characters += paragraph.length();
        }
        paragraphs.removeIf(String::isEmpty);
        return paragraphs;
    }
}
