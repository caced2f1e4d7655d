package io.millrace.app.command;

import io.millrace.app.backup.BackupRepository;
import io.millrace.app.backup.Backups;
import io.millrace.app.backup.ProjectLayout;
import io.millrace.app.backup.SharedCatalogKey;
import io.millrace.app.backup.StateStore;
import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.app.pipeline.ProjectUpgrade;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.LeaderGate;
import io.millrace.server.catalog.storage.CatalogKey;
import io.millrace.server.project.Notices;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.apache.flink.util.TimeUtils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where and how often {@code millrace up} takes backups, and where it keeps a copy of its state. */
final class BackupOptions {
    @Option(
            names = "--backup-to",
            paramLabel = "LOCATION",
            description = "Where backups go: a folder, relative to the project's, or s3://BUCKET/PREFIX.")
    private @Nullable String location;

    @Option(
            names = "--backup-every",
            paramLabel = "DURATION",
            description = "Take a backup this often, such as 15min, 6h or 1d. Default: only on request.")
    private @Nullable String interval;

    @Option(
            names = "--backup-keep",
            paramLabel = "N",
            defaultValue = "14",
            description = "How many backups are kept in --backup-to; 0 keeps all. Default: ${DEFAULT-VALUE}.")
    private int keep = 14;

    @Option(
            names = "--backup-without-jobs",
            description = "Do not stop jobs on clusters for a backup, which then lacks their state.")
    private boolean skipsJobs;

    @Option(
            names = "--state-store",
            paramLabel = "LOCATION",
            description =
                    "With an external broker: also keep the state of pipelines here, so that another machine can resume."
                            + " A folder or s3://BUCKET/PREFIX.")
    private @Nullable String stateStore;

    /** The format of the state in the state store; the current one if there is none. */
    int storedFormat(Path project) {
        return stateStore == null ? ProjectFormat.CURRENT : StateStore.formatAt(resolve(project, stateStore));
    }

    /** See {@link StateStore#plansAt}; the project must have one. */
    ProjectUpgrade.Plans storedPlans(Path project) {
        return StateStore.plansAt(resolve(project, Objects.requireNonNull(stateStore)));
    }

    boolean hasStateStore() {
        return stateStore != null;
    }

    /** The identity of a project on an external broker, which the state store gives to each machine; null if it has none yet. */
    @Nullable
    String projectId(ProjectLayout layout) {
        return stateStore == null
                ? SharedCatalogKey.local(layout).map(CatalogKey::id).orElse(null)
                : SharedCatalogKey.fetch(resolve(layout.folder(), stateStore), layout)
                        .id();
    }

    /** Fetches what this machine lacks, and has the pipelines write to the store; null if there is none. */
    @Nullable
    StateStore openStateStore(Path project, KafkaLog log, PipelineStates states, LeaderGate gate, Notices notices) {
        if (stateStore == null) {
            return null;
        } else if (log.isOwn()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--state-store needs an external broker: state is of no use without the log that it was computed from",
                    "Name one with --broker, or use --backup-to, which copies both.",
                    null);
        }
        StateStore store = StateStore.open(
                resolve(project, stateStore), states.tableFolder().resolveSibling("pipelines"), gate, notices);
        states.mirrorTo(store);
        return store;
    }

    Backups.Settings settings(Path project) {
        if (keep < 0) {
            throw new MillraceException(ErrorCode.USAGE, "--backup-keep is " + keep, "Give 0 or more.", null);
        } else if (interval != null && location == null) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--backup-every needs --backup-to", "Name a folder or s3://BUCKET/PREFIX.", null);
        }
        return new Backups.Settings(
                location == null ? null : new BackupRepository(resolve(project, location)),
                interval == null ? null : duration(interval),
                keep,
                skipsJobs);
    }

    /** A setting means the same wherever the command is run. */
    static String resolve(Path project, String location) {
        return location.contains(":/") ? location : project.resolve(location).toString();
    }

    private static Duration duration(String text) {
        try {
            Duration duration = TimeUtils.parseDuration(text);
            if (duration.toSeconds() >= 1) {
                return duration;
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        throw new MillraceException(
                ErrorCode.USAGE,
                "--backup-every '" + text + "' is not a duration of at least one second",
                "Give one such as 15min, 6h or 1d.",
                null);
    }
}
