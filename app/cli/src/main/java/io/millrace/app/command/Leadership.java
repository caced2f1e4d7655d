package io.millrace.app.command;

import io.millrace.app.backup.ProjectLayout;
import io.millrace.app.pipeline.Terminal;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.LeaderGate;
import io.millrace.serve.http.HttpAddress;
import io.millrace.server.leader.Election;
import io.millrace.server.leader.StandbyProbes;
import org.jspecify.annotations.Nullable;

/**
 * How {@code millrace up} becomes its project's leader. The folder's lock suffices with the embedded broker, and for a project without a catalog
 * key, which has no identity beyond its folder. Any other takes part in an {@link Election}.
 */
final class Leadership implements AutoCloseable {
    private final BackupOptions backup;
    private final HttpAddress address;
    private final Terminal terminal;
    private volatile @Nullable Election election;
    private @Nullable StandbyProbes probes;

    Leadership(BackupOptions backup, HttpAddress address, Terminal terminal) {
        this.backup = backup;
        this.address = address;
        this.terminal = terminal;
    }

    /** Shows this process in the metrics of the one whose folder it waits for. */
    void follow(String broker, ProjectLayout layout) {
        Election joined = open(broker, layout);
        if (joined != null) {
            joined.follow();
        }
    }

    /**
     * Takes the lead. A standby first waits until no other machine has it.
     *
     * @param followed what this process has set up while it followed another on the same folder
     */
    void take(String broker, ProjectLayout layout, boolean isStandby, @Nullable Stage followed)
            throws InterruptedException {
        Election joined = open(broker, layout);
        if (joined == null) {
            return;
        }
        if (isStandby && backup.hasStateStore() && (followed == null || joined.isLedElsewhere())) {
            if (followed != null) {
                followed.close();
            }
            probes = new StandbyProbes(address, joined);
            terminal.say("Standing by until the project has no leader. Probes and metrics: " + probes.url());
            joined.awaitVacancy(layout.hasState());
            terminal.say("This process takes over.");
        }
        joined.takeLead(backup.hasStateStore()); // only the leader may fetch the state
    }

    private @Nullable Election open(String broker, ProjectLayout layout) {
        if (election == null) {
            String projectId = backup.projectId(layout);
            election = projectId == null ? null : new Election(broker, projectId, layout.folderId());
        }
        return election;
    }

    LeaderGate gate() {
        Election joined = election;
        return joined == null ? LeaderGate.OPEN : joined.gate();
    }

    boolean isLost() {
        Election joined = election;
        return joined != null && joined.isLost();
    }

    /** @param cause what has failed as a result, such as a step of the start */
    static MillraceException lost(@Nullable Throwable cause) {
        return new MillraceException(
                ErrorCode.IN_USE,
                "Another process has taken over the project, so this one has stopped",
                "Start it with --standby to wait for that process to fail. Without that option, it takes the project back.",
                cause);
    }

    /** Frees the port for the server. The probes answer until then, because fetching the state can take long. */
    synchronized void closeProbes() {
        if (probes != null) {
            probes.close();
            probes = null;
        }
    }

    @Override
    public void close() {
        closeProbes();
        Election joined = election;
        if (joined != null) {
            joined.close();
        }
    }
}
