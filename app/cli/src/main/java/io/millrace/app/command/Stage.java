package io.millrace.app.command;

import io.millrace.app.backup.JobStates;
import io.millrace.app.deploy.JobBackups;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.Terminal;
import io.millrace.app.service.Service;
import io.millrace.app.service.Standby;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.ServeOptions;
import io.millrace.serve.http.HttpAddress;
import io.millrace.server.project.Project;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What pipelines of a project run on and are shown by. A standby sets it up long before they start. */
final class Stage implements AutoCloseable {
    private final Project project;
    private final Service service;
    private final PipelineRuntime runtime;
    private final Serving serving;
    private @Nullable Standby standby;
    private boolean isListening;
    private boolean isClosed;

    Stage(Project project, Service service, HttpAddress address, Terminal terminal) {
        this.project = project;
        this.service = service;
        this.runtime = PipelineRuntime.create(project.bootstrapServers(), terminal);
        this.serving = Serving.prepare(
                ServeOptions.of(project.bootstrapServers())
                        .withAddress(address)
                        .withTableFolder(project.states().tableFolder()),
                service::statuses,
                service);
        serving.answerChecks(new ServerChecks(project.folder(), runtime));
        serving.showTypes(service::catalog);
    }

    PipelineStates states() {
        return project.states();
    }

    JobStates jobStates(Consumer<String> notices) {
        return JobBackups.of(project.folder(), project.states(), runtime, notices);
    }

    Serving serving() {
        return serving;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Whether the project has turned out to be where it was expected. */
    boolean isFor(Project other) {
        return project.states().isSame(other.states()) && project.ownsLog() == other.ownsLog();
    }

    /** Follows the process that runs the project; whether state and tables have caught up with it within the time given. */
    boolean standBy(Duration limit) throws InterruptedException {
        if (standby == null) {
            standby = service.standBy(project, runtime, serving.tables());
        }
        return standby.awaitReady(limit) && serving.awaitCurrent(limit);
    }

    /** @throws MillraceException if a pipeline of that process would not start in this one */
    void requireAllPlanned() {
        List<String> lost = standby == null ? List.of() : standby.unplanned();
        if (!lost.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The takeover is cancelled, because " + String.join(", ", lost) + " would not run here",
                    "Fix the SQL or the options. The other process keeps running.",
                    null);
        }
    }

    /** Answers on the port of that process while it still does. */
    void listenBeside(HttpAddress address) {
        isListening = serving.listenBeside(address);
    }

    void listen(HttpAddress address, Terminal terminal) {
        if (!isListening) {
            serving.listen(address, terminal);
            isListening = true;
        }
    }

    /** Starts the pipelines, and waits until it is known of each whether it runs, at most the time given. */
    void start(Duration limit) throws InterruptedException {
        if (standby == null) {
            service.start(project, runtime, serving.tables());
        } else {
            service.start(standby);
        }
        service.awaitStarted(limit);
        endStandby();
    }

    private void endStandby() {
        if (standby != null) {
            standby.close();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        endStandby();
        serving.close();
        runtime.close();
    }
}
