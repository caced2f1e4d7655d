package io.millrace.app.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.http.HttpListener;
import io.millrace.server.project.FolderClaim;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** What to do while another process runs the folder. */
final class StandbyOptions {
    private static final Duration LOOK = Duration.ofSeconds(2);
    private static final Duration PORT_PATIENCE = Duration.ofMillis(500);

    @Option(
            names = "--standby",
            description = "Follow the process that runs the folder, and take over when it ends."
                    + " With --state-store, also wait for a leader on another machine to fail.")
    private boolean standsBy;

    @Option(
            names = "--take-over",
            description =
                    "Catch up with the process that runs the folder, then stop it and take over. Use this to upgrade Millrace"
                            + " or to change options.")
    private boolean takesOver;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    /** Whether a leader on another machine keeps the project while it is alive. */
    boolean waitsForLeader() {
        return standsBy && !takesOver;
    }

    /** The process whose place this one is to take; empty if it is to start at once. */
    Optional<FolderClaim.Place> predecessor(Path folder) {
        return standsBy || takesOver ? FolderClaim.awaitPlace(folder) : Optional.empty();
    }

    /** Clients know the ports that the other process has, which are not the usual ones if those were taken. */
    void inheritPorts(FolderClaim.Place other) {
        inherit("--port", other.url());
        inherit("--registry-port", other.publicRegistry() != null ? other.publicRegistry() : other.registry());
        inherit("--sql-port", other.sql());
    }

    private void inherit(String option, String url) {
        int port = URI.create(url).getPort();
        if (port > 0 && !command.commandLine().getParseResult().hasMatchedOption(option)) {
            command.findOption(option).setValue(port);
        }
    }

    /** Follows the other process on the stage, until the folder is this one's. */
    FolderClaim succeed(
            FolderClaim.Place other, Path folder, Stage stage, HttpAddress address, Terminal terminal, Runnable onReady)
            throws InterruptedException {
        terminal.say("Catching up with process " + other.pid() + ".");
        boolean isThere = true;
        while (isThere && !stage.standBy(LOOK)) {
            isThere = FolderClaim.awaitPlace(folder).isPresent();
        }
        boolean wantsItsPort = URI.create(other.url()).getPort() == address.port();
        if (takesOver) {
            stage.requireAllPlanned();
            if (wantsItsPort) {
                stage.listenBeside(address);
            }
            FolderClaim.awaitPlace(folder).ifPresent(place -> stop(place, terminal));
        } else if (isThere) {
            onReady.run();
            terminal.say("Ready to take over when process " + other.pid() + " ends.");
        }
        FolderClaim claim = FolderClaim.await(folder);
        if (wantsItsPort && !takesOver) {
            awaitFree(address);
        }
        awaitFree(address.withPort(URI.create(other.sql()).getPort()));
        terminal.say("Process " + other.pid() + " has ended: this one takes over.");
        return claim;
    }

    /** The system takes the lock from a killed process a moment before its ports. */
    private static void awaitFree(HttpAddress address) throws InterruptedException {
        long deadline = System.nanoTime() + PORT_PATIENCE.toNanos();
        boolean isTaken = true;
        while (isTaken && System.nanoTime() - deadline < 0) {
            try (HttpListener listener = HttpListener.bind(address, "The page")) {
                isTaken = listener.isOnOtherPort();
            }
            Thread.sleep(5);
        }
    }

    private static void stop(FolderClaim.Place place, Terminal terminal) {
        ProcessHandle process = ProcessHandle.of(place.pid())
                .filter(found -> found.pid() != ProcessHandle.current().pid())
                .filter(found -> found.info().command().orElse("").contains("java"))
                .orElseThrow(() -> new MillraceException(
                        ErrorCode.NOT_FOUND,
                        "Process " + place.pid() + ", which runs the folder, cannot be seen from here",
                        "Start this one with --standby, and stop the other where it runs.",
                        null));
        terminal.say("Ready: process " + place.pid() + " is asked to stop.");
        if (!process.destroy()) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "Process " + place.pid() + " cannot be stopped by this user",
                    "Start this one with --standby, and stop the other as its own user.",
                    null);
        }
    }
}
