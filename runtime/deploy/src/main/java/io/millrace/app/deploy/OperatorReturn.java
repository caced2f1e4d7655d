package io.millrace.app.deploy;

import io.millrace.app.job.JobStart;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.run.CloseSteps;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.TopicAdmin;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the state of an {@link OperatorJob}. The user sets {@link JobStart#EXPORT_OPTION} in the {@code FlinkDeployment}, so the operator
 * restarts the same jar from its newest state, as a job that writes the state to a topic and ends.
 *
 * <p>Each request has a topic of its own, and the first one that is complete counts. None is given up while it may still complete: a job that
 * ends deletes the checkpoint from which it has started, so its topic can be the only copy.
 */
final class OperatorReturn implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Deployments folder;
    private final StateMoves moves;
    private final Consumer<String> notices;
    private final MoveProgress progress;
    private final List<StateDownload> downloads = new ArrayList<>();
    private Deployment job;

    OperatorReturn(Deployments folder, StateMoves moves, Deployment job, Consumer<String> notices) {
        this.folder = folder;
        this.moves = moves;
        this.job = job;
        this.notices = notices;
        this.progress = new MoveProgress(JobSite.REAL, notices);
    }

    /** Waits for the state, however long the user takes, and installs it. */
    void fetch() throws IOException, InterruptedException {
        for (int request = 1; request <= operator().returnCount(); request++) {
            StateDownload earlier = open(request);
            long end = offset(earlier, OffsetSpec.latest()).offset();
            while (downloads.contains(earlier) && !earlier.isComplete() && earlier.count() < end) {
                read(earlier);
            }
        }
        StateDownload newest = null;
        StateDownload complete = complete();
        while (complete == null) {
            if (newest == null || !downloads.contains(newest)) {
                newest = request();
            }
            boolean hasRead = false;
            for (StateDownload each : List.copyOf(downloads)) {
                hasRead |= read(each);
            }
            if (!hasRead) {
                progress.waitFor(OperatorJob.resource(job) + " to return its state");
            }
            complete = complete();
        }
        complete.install(Set.of());
    }

    private Deployment.Operator operator() {
        return Objects.requireNonNull(job.operator());
    }

    private StateDownload open(int request) throws IOException, InterruptedException {
        StateDownload download = moves.openDownload(job, "return-" + request, "." + request, null);
        downloads.add(download);
        return download;
    }

    private StateDownload request() throws IOException, InterruptedException {
        Deployment.Operator before = operator();
        StateDownload download = open(before.returnCount() + 1);
        job = job.with(new Deployment.Operator(
                before.image(), before.jarFolder(), before.returnCount() + 1, before.isTuned()));
        folder.save(job);
        notices.accept(
                "To have " + job.name() + " stop and return its state, run this while 'millrace deploy' waits:\n  "
                        + OperatorJob.patch(
                                job,
                                "{\"flinkConfiguration\":{\"%s\":\"%s\"},\"job\":{\"state\":\"running\",\"upgradeMode\":\"savepoint\"}}"
                                        .formatted(JobStart.EXPORT_OPTION, download.topic())));
        return download;
    }

    private boolean read(StateDownload download) throws IOException {
        try {
            return download.readSome(progress);
        } catch (FileAlreadyExistsException e) {
            drop(download, "the job was restarted while it wrote there");
        } catch (OffsetOutOfRangeException e) {
            drop(download, "it has expired");
        }
        return false;
    }

    private @Nullable StateDownload complete() throws InterruptedException {
        for (StateDownload each : List.copyOf(downloads)) {
            if (each.isComplete()) {
                if (!hasRunSince(each)) {
                    return each;
                }
                drop(each, "the job has run since");
            }
        }
        return null;
    }

    /** The task that writes the chunks also publishes the status, and does so before the last chunk. */
    private boolean hasRunSince(StateDownload download) throws InterruptedException {
        try (KafkaJobLog log = folder.openLog(job)) {
            JobStatus status = log.readStatus();
            return status != null
                    && status.atMillis()
                            > offset(download, OffsetSpec.maxTimestamp()).timestamp();
        }
    }

    private ListOffsetsResultInfo offset(StateDownload download, OffsetSpec which) throws InterruptedException {
        TopicPartition partition = new TopicPartition(download.topic(), 0);
        try (Admin admin =
                KafkaClients.of(folder.spec(job).broker(), "millrace-deploy").admin(TIMEOUT)) {
            return new TopicAdmin(admin, TIMEOUT)
                    .await(admin.listOffsets(Map.of(partition, which)).partitionResult(partition));
        }
    }

    private void drop(StateDownload download, String reason) {
        notices.accept("The state in topic '" + download.topic() + "' is not used, because " + reason + ".");
        downloads.remove(download);
        download.close();
    }

    @Override
    public void close() {
        CloseSteps.runAll(downloads.stream().<Runnable>map(each -> each::close).toList());
    }
}
