package io.millrace.serve.alert;

import io.millrace.serve.notify.Notification;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message that has been decided on. It is stored before it is sent, marked when it has been answered, and deleted once its alerts
 * say so themselves: whenever the process ends, the next one knows what is left to do.
 *
 * @param alerts what is said of each, by id
 * @param refusal why the receiver will never take it; null if it has, or may yet
 */
record OutboxEntry(
        String id,
        String receiver,
        Alert.Source source,
        Map<String, String> group,
        long createdMillis,
        Map<String, Notification.Status> alerts,
        boolean answered,
        @Nullable String refusal) {
    OutboxEntry answeredWith(@Nullable String newRefusal) {
        return new OutboxEntry(id, receiver, source, group, createdMillis, alerts, true, newRefusal);
    }
}
