package io.millrace.app.deploy;

import io.millrace.app.flink.KafkaScan;
import io.millrace.flink.InputCommit;
import io.millrace.flink.cluster.JobView;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Notices when jobs have worked through the input that was there when they started. Used by one thread. */
final class CatchUpWatch {
    private final Deployments folder;
    private final Set<String> reachedRuns = new HashSet<>();

    CatchUpWatch(Deployments folder) {
        this.folder = folder;
    }

    static boolean isCatchingUp(Deployments folder, Deployment deployment) {
        return deployment.progress().catchUp() != null && !folder.has(deployment, Deployments.Mark.CAUGHT_UP);
    }

    /** @param job null if it does not run, or the cluster does not answer */
    void look(Deployment deployment, @Nullable JobView job) {
        Progress.CatchUp target = deployment.progress().catchUp();
        if (target == null || !isCatchingUp(folder, deployment)) {
            return;
        }
        // One look later, because sinks commit a checkpoint at the same time as sources publish it.
        if (reachedRuns.remove(deployment.progress().run())) {
            folder.set(deployment, Deployments.Mark.CAUGHT_UP);
        } else if (hasReached(deployment, target, job)) {
            reachedRuns.add(deployment.progress().run());
        }
    }

    private boolean hasReached(Deployment deployment, Progress.CatchUp target, @Nullable JobView job) {
        List<KafkaScan> scans = folder.scans(deployment);
        if (job == null) {
            return !scans.isEmpty() && target.boundedTables().isEmpty() && areCheckpointed(scans, deployment, target);
        } else if (job.state().equals("FINISHED")) {
            return true;
        }
        boolean readsBoundedTable = target.boundedTables().stream().anyMatch(table -> isReading(job, table));
        return job.checkpoints() > 0
                && !readsBoundedTable
                && (areCheckpointed(scans, deployment, target) || hasNoLag(job, new InputCommit(0)));
    }

    /**
     * See {@link io.millrace.server.project.RemotePipelines#presentInputRead}. Unlike the rest, it may be used by another thread.
     *
     * @param job as it was last seen; null if it did not run
     */
    BooleanSupplier presentInputRead(String name, Supplier<@Nullable JobView> job) {
        return new BooleanSupplier() {
            private Progress.CatchUp target = new Progress.CatchUp(Map.of(), List.of(), null);
            private @Nullable InputCommit commit;

            @Override
            public boolean getAsBoolean() {
                Deployment deployment = folder.find(name).orElse(null);
                JobView now = job.get();
                if (deployment == null || now == null) {
                    return false;
                }
                List<KafkaScan> scans = folder.scans(deployment);
                if (commit == null || commit.isOfNewJob(now.checkpoints())) {
                    target = new Progress.CatchUp(Progress.ends(scans), List.of(), null);
                    commit = new InputCommit(now.checkpoints());
                }
                boolean hasNoLag = hasNoLag(now, commit);
                return commit.isCommitted(
                                now.checkpoints(), () -> hasNoLag || areCheckpointed(scans, deployment, target))
                        || now.state().equals("FINISHED");
            }
        };
    }

    /** A task is named {@code Source: t[1] -> ...}, or by the table's whole identifier, as the connector likes. */
    private static boolean isReading(JobView job, String table) {
        Pattern source = Pattern.compile("Source: (\\S*\\.)?" + Pattern.quote(table) + "(\\[| |$)");
        return job.unfinishedTasks().stream().anyMatch(source.asPredicate());
    }

    private static boolean areCheckpointed(List<KafkaScan> scans, Deployment deployment, Progress.CatchUp target) {
        String run = deployment.progress().run();
        return scans.stream().allMatch(scan -> {
            Map<String, Long> ends = target.ends().get(scan.group());
            return ends != null
                    && scan.ask(topics -> topics.isCheckpointedTo(ends, scan.group(), run))
                            .orElse(false);
        });
    }

    /** For a job that may not write its consumer groups, or whose brokers this machine cannot reach. */
    private static boolean hasNoLag(JobView job, InputCommit since) {
        return since.hasNoLag(
                job.checkpoints(),
                job.pending().stream().map(source -> source.events()).toList());
    }
}
