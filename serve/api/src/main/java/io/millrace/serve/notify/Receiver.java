package io.millrace.serve.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.access.Rights;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.serve.log.EventWriter;
import io.millrace.serve.log.TopicReaders;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Somebody who is told of alerts, as {@code --notify NAME=ADDRESS} names them. */
public final class Receiver {
    private static final Pattern NAME = Pattern.compile("[\\w.-]{1,200}");

    private final String name;
    private final Kind kind;
    private final String address;

    /** What listens at the address. */
    public enum Kind {
        WEBHOOK,
        SLACK,
        TEAMS,
        MAIL,
        ALERTMANAGER,
        KAFKA;

        /** Whether alerts are gathered for it; the others get each change at once. */
        public boolean isGrouped() {
            return this != ALERTMANAGER && this != KAFKA;
        }

        /** Whether people read it, who get a summary; programs get every alert in full. */
        public boolean isForPeople() {
            return this == SLACK || this == TEAMS || this == MAIL;
        }

        @com.fasterxml.jackson.annotation.JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private Receiver(String name, Kind kind, String address) {
        this.name = name;
        this.kind = kind;
        this.address = address;
    }

    /**
     * Reads an address, with the secrets that it names. Connects to nothing.
     *
     * @throws MillraceException if it cannot be one
     */
    public static Receiver parse(String name, String written) {
        // Within an address for mail, a password has to stay one part whatever is in it.
        String text = written.startsWith("smtp")
                ? Secrets.resolve(
                        written, value -> URLEncoder.encode(value, UTF_8).replace("+", "%20"))
                : Secrets.resolve(written);
        int colon = text.indexOf(':');
        String rest = text.substring(colon + 1).strip();
        try {
            Receiver receiver = switch (text.substring(0, Math.max(0, colon))) {
                case "http", "https" -> new Receiver(name, Kind.WEBHOOK, text);
                case "smtp", "smtps" -> new Receiver(name, Kind.MAIL, text);
                case "slack" -> new Receiver(name, Kind.SLACK, rest);
                case "teams" -> new Receiver(name, Kind.TEAMS, rest);
                case "alertmanager" -> new Receiver(name, Kind.ALERTMANAGER, rest);
                case "kafka" -> new Receiver(name, Kind.KAFKA, rest);
                default -> throw new IllegalArgumentException("its address has an unknown scheme");
            };
            receiver.check();
            return receiver;
        } catch (IllegalArgumentException e) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The receiver '" + name + "' cannot be used: " + e.getMessage(),
                    "Addresses are https://…, slack:https://…, teams:https://…, alertmanager:http://…, kafka:TOPIC"
                            + " and smtp://HOST?from=…&to=….",
                    null);
        }
    }

    private void check() {
        if (!NAME.matcher(name).matches() || name.equals("none")) {
            throw new IllegalArgumentException("a name has letters, digits, '.', '_' and '-', and is not 'none'");
        }
        switch (kind) {
            case MAIL -> MailChannel.check(url());
            case KAFKA -> {
                if (!NAME.matcher(address).matches() || Rights.isInternal(address)) {
                    throw new IllegalArgumentException("'" + address + "' is not a name for a topic of your own");
                }
            }
            default -> {
                if (!address.startsWith("http") || !Set.of("http", "https").contains(url().getScheme())) {
                    throw new IllegalArgumentException("its URL has to begin with http:// or https://");
                }
            }
        }
    }

    private URI url() {
        try {
            URI url = new URI(address);
            if (url.getHost() == null) {
                throw new IllegalArgumentException(
                        "its URL has no host, or an '@' in the login that is not written as %40");
            }
            return url;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("its URL is malformed (" + e.getReason() + ")", e);
        }
    }

    public String name() {
        return name;
    }

    public Kind kind() {
        return kind;
    }

    /** The way to it; a topic is in the log that the two others use. */
    public Channel open(EventWriter writer, TopicReaders readers) {
        return switch (kind) {
            case WEBHOOK -> new HttpChannel(url(), message -> message);
            case SLACK -> new HttpChannel(url(), Payloads::slack);
            case TEAMS -> new HttpChannel(url(), Payloads::teams);
            case ALERTMANAGER ->
                new HttpChannel(
                        URI.create(address.replaceFirst("(/api/v2/alerts)?/?$", "/api/v2/alerts")),
                        message -> Payloads.alertmanager(message, Instant.now()));
            case MAIL -> new MailChannel(url());
            case KAFKA -> new KafkaChannel(address, writer, readers);
        };
    }
}
