package io.millrace.connect.mqtt;

import io.millrace.connect.feed.Feed;
import io.millrace.connect.feed.FeedOutput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Brings messages into the log. The broker is told that it has one when the log has it; until then it keeps it, also while nobody is
 * connected. Where to go on is therefore known to the broker. What is remembered here are the topics that it was asked for: its
 * session still has them when the table names others, and asking once more would bring all retained messages again.
 */
final class MqttFeed implements Feed {

    private static final String SEPARATOR = "\n";

    private final BrokerOptions options;
    private final List<String> filters;
    private volatile boolean isConnected;

    /** @param filters of topics, which may have wildcards */
    MqttFeed(BrokerOptions options, List<String> filters) {
        this.options = options;
        this.filters = filters;
    }

    @Override
    public void run(@Nullable String position, FeedOutput output) throws Exception {
        Inbox inbox = new Inbox(options.table());
        try (BrokerConnection connection = BrokerConnection.create(options, inbox)) {
            boolean goesOn = BrokerConnection.await(connection.connect());
            if (!goesOn && position != null && !options.sessionExpiry().isZero()) {
                output.reportGap(options.server() + " has lost the session '" + options.clientId()
                        + "', with the messages that were sent while it was disconnected");
            }
            subscribe(connection, goesOn ? position : null, output);
            isConnected = true;
            while (true) {
                List<Message> messages = inbox.take();
                MessageStore.store(messages, output, options.table());
            }
        } catch (Exception e) {
            throw Refusal.of(e, options);
        }
    }

    /** @param position what the session has; null for a new one */
    private void subscribe(BrokerConnection connection, @Nullable String position, FeedOutput output) throws Exception {
        List<String> wanted = new ArrayList<>(filters);
        wanted.add("qos " + options.qos());
        String after = String.join(SEPARATOR, wanted);
        if (after.equals(position)) {
            return;
        }
        if (position != null) {
            List<String> before = new ArrayList<>(List.of(position.split(SEPARATOR)));
            before.remove(before.size() - 1);
            before.removeAll(filters);
            if (!before.isEmpty()) {
                BrokerConnection.await(connection.unsubscribe(before));
            }
        }
        BrokerConnection.await(connection.subscribe(filters));
        output.write(List.of(), after);
    }

    @Override
    public boolean isConnected() {
        return isConnected;
    }

    /** A broker that has restarted without its sessions drops all messages until the feed has subscribed again. */
    @Override
    public Duration maxRetryPause() {
        return Duration.ofSeconds(1);
    }

    @Override
    public void close() {}
}
