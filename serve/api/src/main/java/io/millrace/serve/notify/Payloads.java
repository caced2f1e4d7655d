package io.millrace.serve.notify;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A message as other systems take it. What comes from rows goes only where they read no markup. */
final class Payloads {
    /** Alertmanager ends an alert of which it hears nothing for so long: time enough for a restart. */
    private static final Duration ALERTMANAGER_LEASE = Duration.ofHours(1);

    private static final String OPEN = "Open in Millrace";

    private Payloads() {}

    /** Slack shows the blocks; chats that take its format show {@code text}. */
    static Object slack(Notification message) {
        List<String> paragraphs = new ArrayList<>(List.of(message.subject()));
        paragraphs.addAll(message.paragraphs());
        List<Object> blocks = new ArrayList<>();
        for (String paragraph : paragraphs) {
            blocks.add(
                    Map.of("type", "section", "text", Map.of("type", "plain_text", "text", paragraph, "emoji", false)));
        }
        blocks.add(Map.of(
                "type",
                "context",
                "elements",
                List.of(Map.of("type", "mrkdwn", "text", "<" + escaped(message.url()) + "|" + OPEN + ">"))));
        // A word joiner keeps those chats from reading mentions and links, whatever they make of "mrkdwn".
        String text =
                escaped(String.join("\n\n", paragraphs)).replace("@", "@\u2060").replace("](", "]\u2060(");
        return Map.of("text", text, "mrkdwn", false, "unfurl_links", false, "blocks", blocks);
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    /** An Adaptive Card. Its text runs, unlike its text blocks, are not Markdown. */
    static Object teams(Notification message) {
        List<Object> body = new ArrayList<>(List.of(run(message.subject(), "Bolder")));
        message.paragraphs().forEach(paragraph -> body.add(run(paragraph, "Default")));
        Object open = Map.of("type", "Action.OpenUrl", "title", OPEN, "url", message.url());
        Object card = Map.of("type", "AdaptiveCard", "version", "1.2", "body", body, "actions", List.of(open));
        return Map.of(
                "type",
                "message",
                "attachments",
                List.of(Map.of("contentType", "application/vnd.microsoft.card.adaptive", "content", card)));
    }

    private static Object run(String text, String weight) {
        return Map.of(
                "type", "RichTextBlock", "inlines", List.of(Map.of("type", "TextRun", "text", text, "weight", weight)));
    }

    /** For {@code POST /api/v2/alerts}. The labels are its name for an alert, and never change. */
    static Object alertmanager(Notification message, Instant now) {
        List<Object> alerts = new ArrayList<>();
        for (Notification.Item alert : message.alerts()) {
            Map<String, String> labels = new TreeMap<>();
            alert.labels().forEach((name, value) -> labels.put(name.replaceAll("\\W|^(?=\\d)", "_"), value));
            labels.putAll(Map.of(
                    "alertname",
                    message.source(),
                    "pipeline",
                    message.pipeline(),
                    "severity",
                    alert.severity(),
                    "millrace_alert",
                    alert.id()));
            Long resolvedMillis = alert.resolvedMillis();
            Instant end = resolvedMillis == null ? now.plus(ALERTMANAGER_LEASE) : Instant.ofEpochMilli(resolvedMillis);
            alerts.add(Map.of(
                    "labels",
                    labels,
                    "annotations",
                    Map.of("summary", alert.title(), "description", alert.text()),
                    "startsAt",
                    Instant.ofEpochMilli(alert.startedMillis()).toString(),
                    "endsAt",
                    end.toString(),
                    "generatorURL",
                    message.url()));
        }
        return alerts;
    }
}
