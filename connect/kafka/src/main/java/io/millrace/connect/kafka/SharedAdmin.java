package io.millrace.connect.kafka;

import io.millrace.kafka.KafkaClients;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;

/**
 * One of Kafka's admin clients for all who ask the same brokers in the same way within a moment. A pipeline that starts has several
 * questions for each table, and making a client takes longer than any answer.
 */
final class SharedAdmin {
    private static final long OFFERED_MILLIS = 1_500;
    private static final Duration CLOSE = Duration.ofMillis(500);
    /** By their settings; the lock for all counts. */
    private static final Map<Map<String, Object>, SharedAdmin> OFFERED = new HashMap<>();

    /** The clients of {@link #takeForLong}, while they have users. Guarded by {@link #OFFERED}. */
    private static final Map<Map<String, Object>, SharedAdmin> LASTING = new HashMap<>();

    private final Admin admin;
    /** The offer counts as one. */
    private int users = 2;

    private SharedAdmin(Admin admin) {
        this.admin = admin;
    }

    /** To be given back by {@link #release}, once. */
    static SharedAdmin take(ClientProperties properties) {
        KafkaClients clients = properties.clients().named("millrace");
        Map<String, Object> settings = clients.adminSettings();
        synchronized (OFFERED) {
            SharedAdmin there = OFFERED.get(settings);
            if (there != null) {
                there.users++;
                return there;
            }
        }
        SharedAdmin made = new SharedAdmin(clients.admin()); // may wait for names and tokens: not under the lock
        synchronized (OFFERED) {
            OFFERED.put(settings, made);
        }
        CompletableFuture.delayedExecutor(OFFERED_MILLIS, TimeUnit.MILLISECONDS).execute(() -> {
            synchronized (OFFERED) {
                OFFERED.remove(settings, made);
            }
            made.release();
        });
        return made;
    }

    /** For a user that keeps the client while its pipeline runs. Those share one, however far apart they start. */
    static SharedAdmin takeForLong(ClientProperties properties) {
        Map<String, Object> settings = properties.clients().named("millrace").adminSettings();
        SharedAdmin offered = take(properties);
        SharedAdmin lasting;
        synchronized (OFFERED) {
            lasting = LASTING.computeIfAbsent(settings, absent -> offered);
            lasting.users++;
        }
        offered.release();
        return lasting;
    }

    Admin admin() {
        return admin;
    }

    void release() {
        synchronized (OFFERED) {
            if (--users > 0) {
                return;
            }
            LASTING.values().remove(this);
        }
        admin.close(CLOSE);
    }
}
