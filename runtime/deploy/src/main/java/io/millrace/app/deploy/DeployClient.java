package io.millrace.app.deploy;

import io.millrace.access.AuditEntry;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Steps;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The command's side of a {@link DeployRequest}. The leader carries it out if it would build the same job. Otherwise, and if the leader ends
 * meanwhile, this process does.
 */
public final class DeployClient {
    private static final long POLL_MILLIS = 100;

    private final JobDeployer.Target target;
    private final PipelineRuntime runtime;
    private final Consumer<String> notices;
    private final Predicate<String> question;
    private final RequestFiles requests;
    private DeployRequest.Consent consent;

    /**
     * @param acceptsAll whether the user has accepted every harm in advance
     * @param question asks the user about a harm
     */
    public DeployClient(
            JobDeployer.Target target,
            PipelineRuntime runtime,
            Consumer<String> notices,
            boolean acceptsAll,
            Predicate<String> question) {
        this.target = target;
        this.runtime = runtime;
        this.notices = notices;
        this.question = question;
        this.requests = new RequestFiles(target.project());
        this.consent = new DeployRequest.Consent(acceptsAll, List.of());
    }

    /** Waits for its turn, behind a request that the leader has yet to carry out. Without a leader, it replaces that request. */
    public static JobOperation begin(Path project, Consumer<String> notices) throws InterruptedException {
        RequestFiles requests = new RequestFiles(project);
        MoveProgress progress = new MoveProgress(JobSite.REAL, notices);
        while (true) {
            while (requests.hasRequest() && LocalServer.takesRequests(project)) {
                progress.waitFor("another command that changes this project's jobs");
            }
            JobOperation operation = JobOperation.begin(project, notices);
            if (!requests.hasRequest()) {
                return operation;
            }
            try (operation) {
                if (!LocalServer.takesRequests(project)) {
                    requests.removeRequest();
                }
            }
        }
    }

    /** One for the checks before {@link #run}, and for Kubernetes. */
    public JobDeployer deployer(JobOperation operation) {
        return JobDeployer.of(operation, target, runtime, notices, harm -> {
            boolean agrees = consent.covers(harm) || question.test(harm);
            if (agrees) {
                notices.accept("Accepted: " + harm);
            }
            return agrees;
        });
    }

    /**
     * Deploys the files, or takes their jobs back.
     *
     * @param operation that of the deployer; closed by this
     * @param cluster null to take them back
     */
    public void run(
            JobOperation operation, JobDeployer deployer, @Nullable URI cluster, Wishes wishes, AuditEntry audit)
            throws Exception {
        DeployRequest request = new DeployRequest(
                UUID.randomUUID().toString(),
                target.name(),
                target.files(),
                target.runFolders(),
                cluster,
                wishes,
                cluster == null ? null : deployer.digestOfFiles(),
                LocalServer.settings(target.variables(), target.addresses()),
                consent,
                audit);
        try (operation) {
            if (!LocalServer.takesRequests(target.project(), request.settings(), target.addresses())) {
                request.carryOut(deployer, target, () -> true);
                return;
            }
            requests.write(request);
            Steps.done("deploy requested");
        }
        if (!hasSucceeded(awaitOutcome(request))) {
            try (JobOperation next = begin(target.project(), notices)) {
                run(next, deployer(next), cluster, wishes, audit);
            }
        }
    }

    /** Returns false if the request is to be made again. */
    private boolean hasSucceeded(RequestFiles.@Nullable Reply outcome) {
        if (outcome == null) {
            notices.accept("'millrace up' has stopped, so this command continues without it.");
            // Without it, state that it could have adapted may be given up. The user has not had that in mind.
            consent = new DeployRequest.Consent(false, consent.harms());
            return false;
        }
        RequestFiles.Failure failure = outcome.failure();
        if (failure == null) {
            return true;
        } else if (failure.harm() == null || !question.test(failure.harm())) {
            throw new MillraceException(failure.code(), failure.message(), failure.hint(), null);
        }
        consent = consent.and(failure.harm());
        return false;
    }

    /** Passes the leader's notices on. Returns null if the leader has ended. */
    private RequestFiles.@Nullable Reply awaitOutcome(DeployRequest request) throws IOException, InterruptedException {
        int told = 0;
        while (true) {
            boolean isRecorded = requests.hasRequest();
            boolean hasLeader = LocalServer.takesRequests(target.project());
            List<RequestFiles.Reply> replies = requests.replies(request);
            for (RequestFiles.Reply reply : replies.subList(replies.size() < told ? 0 : told, replies.size())) {
                if (reply.notice() == null) {
                    requests.removeReplies(request);
                    return reply;
                }
                notices.accept(reply.notice());
            }
            told = replies.size();
            if (!hasLeader) {
                return null;
            } else if (!isRecorded) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "'millrace up' has dropped the request to deploy " + request.name(),
                        "See 'millrace logs' and 'millrace status', and repeat the command.",
                        null);
            }
            requests.touch();
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
