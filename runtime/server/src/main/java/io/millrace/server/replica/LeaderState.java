package io.millrace.server.replica;

import io.millrace.server.image.ImageLog;
import io.millrace.server.image.ReadSchema;
import io.millrace.server.image.TableCondition;
import io.millrace.server.image.TableStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a replica has received from the leader of one project. Only the replica's own monotonic clock tells how long ago. Thread-safe. */
final class LeaderState {
    static final Duration MAX_SILENCE = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(LeaderState.class);
    private static final TableStatus NOT_MAINTAINED = TableStatus.of(new TableCondition.NotMaintained());

    private final LongSupplier nanoClock;
    private final Set<ImageLog.Part> understood = EnumSet.noneOf(ImageLog.Part.class);
    private volatile @Nullable ReadSchema schema;
    private volatile Map<String, TableStatus> statuses = Map.of();
    private volatile ImageLog.@Nullable Heartbeat heartbeat;
    private volatile long heardNanos;
    private volatile boolean isTrusted;

    /** @param isNew whether the project has appeared while the replica was listening, so that its leader has just run */
    LeaderState(LongSupplier nanoClock, boolean isNew) {
        this.nanoClock = nanoClock;
        this.heardNanos = nanoClock.getAsLong();
        this.isTrusted = isNew;
    }

    /** @param isLive false for a record from before the replica's start, whose age is unknown */
    synchronized void accept(ImageLog.Part part, byte[] value, boolean isLive) {
        try {
            if (part == ImageLog.Part.SCHEMA) {
                schema = ImageLog.decode(value, ReadSchema.class);
            } else if (part == ImageLog.Part.STATUSES) {
                statuses = ImageLog.decode(value, ImageLog.Statuses.class).tables();
            } else if (isLive
                    && understood.contains(ImageLog.Part.SCHEMA)
                    && understood.contains(ImageLog.Part.STATUSES)) {
                heartbeat = ImageLog.decode(value, ImageLog.Heartbeat.class);
                heardNanos = nanoClock.getAsLong();
                isTrusted = true;
            }
            understood.add(part);
        } catch (IOException e) {
            if (understood.remove(part) || !isLive) {
                LOG.warn(
                        "A record in topic {} cannot be read. Upgrade this replica, or restart the leader: {}",
                        ImageLog.IMAGES,
                        e.getMessage());
            }
        }
    }

    @Nullable
    ReadSchema schema() {
        return schema;
    }

    TableStatus status(String table) {
        return statuses.getOrDefault(table, NOT_MAINTAINED);
    }

    ImageLog.@Nullable Heartbeat heartbeat() {
        return heartbeat;
    }

    /** Since the last heartbeat, or else since the replica has known the project. */
    Duration silence() {
        return Duration.ofNanos(nanoClock.getAsLong() - heardNanos);
    }

    boolean isSilent() {
        return !isTrusted || silence().compareTo(MAX_SILENCE) > 0;
    }
}
