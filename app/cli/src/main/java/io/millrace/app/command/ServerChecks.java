package io.millrace.app.command;

import io.millrace.app.check.ClientWorkspace;
import io.millrace.app.check.ClientWorkspace.DeclinedException;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.base.Json;
import io.millrace.serve.pipeline.CheckControl;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.ParseResult;

/** Runs the {@link CheckRequest}s of a project in its server, one at a time. After any failure, the command repeats the work and reports it. */
final class ServerChecks implements CheckControl {
    private static final Logger LOG = LoggerFactory.getLogger(ServerChecks.class);

    private final String program = CheckRequest.describeProgram();
    private final Semaphore turn = new Semaphore(1);
    private final Path project;
    private final PipelineRuntime runtime;

    /** To be created with the runtime, while the jars on disk are those that are loaded. */
    ServerChecks(Path project, PipelineRuntime runtime) {
        this.project = project;
        this.runtime = runtime;
    }

    @Override
    public Result run(String request) {
        if (!turn.tryAcquire()) {
            return Result.declinedBecause("another check is running");
        }
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try {
            Thread.currentThread().setContextClassLoader(runtime.userClasses());
            return carryOut(take(request));
        } catch (DeclinedException e) {
            return Result.declinedBecause(String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException | StackOverflowError | LinkageError e) {
            LOG.debug("A check has failed.", e);
            return Result.declinedBecause("the check has failed");
        } finally {
            Thread.currentThread().setContextClassLoader(before);
            turn.release();
        }
    }

    /** Deletes the file, because the command may be interrupted while it waits. */
    private CheckRequest take(String name) throws IOException {
        require(CheckRequest.FILE_NAME.matcher(name).matches(), "that is not the name of a request");
        Path file = FolderClaim.marks(project).resolve(name);
        byte[] json = Files.readAllBytes(file);
        Files.delete(file);
        return Json.mapper().readValue(json, CheckRequest.class);
    }

    private Result carryOut(CheckRequest request) throws IOException {
        require(program.equals(request.program()), "the server runs another program");
        OfflineCommand command = parse(request.arguments().toArray(String[]::new));
        ClientWorkspace workspace = new ClientWorkspace(Path.of(request.directory()));
        require(
                Files.isSameFile(project, workspace.resolve(command.project().folder())),
                "the server runs another project");
        require(
                !(command instanceof TestCommand)
                        || runtime.plannerOptions().libraries().isEmpty(),
                "tests would share the static state of the user's functions with the pipelines");
        List<Output> output = new ArrayList<>();
        Invocation invocation = new Invocation(
                runtime,
                workspace,
                request.environment(),
                text -> output.add(new Output(false, text)),
                text -> output.add(new Output(true, text)));
        int exitCode = ConsoleLog.redirect(invocation.err(), () -> workspace.run(() -> command.run(invocation)));
        return new Result(null, exitCode, output);
    }

    private static OfflineCommand parse(String[] arguments) {
        ParseResult parsed =
                new RootCommand().commandLine(arguments).setExpandAtFiles(false).parseArgs(arguments);
        if (parsed.hasSubcommand()
                && parsed.subcommand().commandSpec().userObject() instanceof OfflineCommand command
                && command.serverOptions().isPresent()) {
            return command;
        }
        throw new DeclinedException("the server does not run this command");
    }

    private static void require(boolean condition, String reason) {
        if (!condition) {
            throw new DeclinedException(reason);
        }
    }
}
