package io.millrace.app.deploy;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.server.project.Project;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out a {@link DeployRequest} in the leader. The request stays until it has an outcome, so after a kill the next leader repeats it. */
final class RequestExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(RequestExecutor.class);

    private final Project project;
    private final PipelineRuntime runtime;
    private final String settings;
    private final Consumer<String> notices;
    private final RequestFiles requests;

    /** @param settings see {@link LocalServer#settings} */
    RequestExecutor(Project project, PipelineRuntime runtime, String settings, Consumer<String> notices) {
        this.project = project;
        this.runtime = runtime;
        this.settings = settings;
        this.notices = notices;
        this.requests = new RequestFiles(project.folder());
    }

    boolean hasRequest() {
        return requests.hasRequest();
    }

    /** Does nothing while another operation is under way. */
    void run() {
        try {
            JobOperation operation = JobOperation.tryBegin(new Deployments(project.folder()), notices);
            if (operation != null) {
                run(operation);
            }
        } catch (IOException | RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) {
                notices.accept("error: the request of 'millrace deploy' is dropped: " + e.getMessage());
                requests.removeRequest();
            }
        }
    }

    private void run(JobOperation operation) throws IOException {
        try (operation) {
            DeployRequest request = requests.read();
            if (request == null) {
                return;
            }
            RequestFiles.Failure failure = attempt(operation, request);
            if (Thread.currentThread().isInterrupted()) {
                return;
            }
            if (!requests.isAwaited()) {
                notices.accept(
                        failure == null
                                ? "The interrupted 'millrace deploy' of " + request.name() + " is finished."
                                : "error: the interrupted 'millrace deploy' of " + request.name() + " has failed: "
                                        + failure.message());
            }
            requests.reply(request, new RequestFiles.Reply(null, failure));
            requests.removeRequest();
        }
    }

    @SuppressWarnings("try") // the resource is only there to be closed
    private RequestFiles.@Nullable Failure attempt(JobOperation operation, DeployRequest request) {
        AtomicReference<@Nullable String> refused = new AtomicReference<>();
        try (Closeable unused = operation::finish) { // its jobs run again before the command hears of the outcome
            boolean isRepeated = requests.hasBegun(request);
            requests.begin(request);
            JobDeployer.Target target = new JobDeployer.Target(
                    project.folder(),
                    request.name(),
                    request.files(),
                    project.variables(),
                    request.runFolders(),
                    project.states().addresses());
            Consumer<String> replies = text -> tell(request, text);
            operation.reportTo(replies);
            JobDeployer deployer = JobDeployer.of(operation, target, runtime, replies, harm -> {
                if (!request.consent().covers(harm)) {
                    refused.set(harm);
                    return false;
                }
                replies.accept("Accepted: " + harm);
                return true;
            });
            requireValid(request, deployer, isRepeated);
            request.carryOut(deployer, target, requests::isAwaited);
            return null;
        } catch (MillraceException e) {
            LOG.debug("{} cannot be deployed.", request.name(), e);
            return new RequestFiles.Failure(e.code(), e.getMessage(), e.hint(), refused.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        } catch (Exception e) {
            LOG.warn("{} cannot be deployed.", request.name(), e);
            return new RequestFiles.Failure(
                    e instanceof IOException ? ErrorCode.IO : ErrorCode.UNAVAILABLE,
                    "'millrace up' could not deploy " + request.name() + ": " + Secrets.hide(e.toString()),
                    "See its log, and deploy again.",
                    null);
        }
    }

    /** A new job may have history by now, so state is never discarded a second time. */
    private void requireValid(DeployRequest request, JobDeployer deployer, boolean isRepeated) {
        String change = null;
        if (isRepeated && request.wishes().isAnew()) {
            change = "'millrace up' was restarted";
        } else if (!request.settings().equals(settings)) {
            change = "'millrace up' was restarted with other settings";
        } else if (request.digest() != null && !request.digest().equals(deployer.digestOfFiles())) {
            change = "the SQL files have changed";
        }
        if (change != null) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    request.name() + " is not deployed as requested, because " + change + " meanwhile",
                    "Repeat the command.",
                    null);
        }
    }

    private void tell(DeployRequest request, String text) {
        try {
            requests.reply(request, new RequestFiles.Reply(Secrets.hide(text), null));
        } catch (IOException e) {
            notices.accept(text);
        }
    }
}
