package io.millrace.app.demo;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Runs the payment service of the orders demo, a program for Node.js, from a copy: the examples' folder may be read-only. */
final class PaymentService implements Companion {
    private static final int STOPPED_BY_CTRL_C = 130;

    private volatile @Nullable Process process;

    @Override
    public void prepare(UseCaseRun run) throws IOException, InterruptedException {
        run.createTopic("payments");
        run.createTopic("notifications");
        for (String file : List.of("package.json", "service.js")) {
            Files.copy(
                    run.sqlFile().resolveSibling("payment").resolve(file),
                    run.scratch().resolve(file));
        }
        run.stage().terminal().say("Installing the Kafka client of the payment service with npm ...");
        if (start(
                                run,
                                "npm",
                                "install",
                                "--prefer-offline",
                                "--ignore-scripts",
                                "--no-audit",
                                "--no-fund",
                                "--no-update-notifier",
                                "--loglevel=error")
                        .waitFor()
                != 0) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "npm could not install kafkajs", "Its message is above.", null);
        }
        // KafkaJS sets a timer with a negative delay, of which Node.js would warn.
        Future<?> unused = start(
                        run,
                        "node",
                        "--disable-warning=TimeoutNegativeWarning",
                        "service.js",
                        run.stage().broker())
                .onExit()
                .thenAccept(ended -> {
                    if (ended.exitValue() != STOPPED_BY_CTRL_C) {
                        run.fail(new MillraceException(
                                ErrorCode.UNAVAILABLE,
                                "The payment service has ended with exit code " + ended.exitValue()));
                    }
                });
    }

    private Process start(UseCaseRun run, String... command) {
        try {
            Process started = new ProcessBuilder(command)
                    .directory(run.scratch().toFile())
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            process = started;
            return started;
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    "The payment service needs " + command[0] + ", which cannot be started",
                    "Install Node.js 26 or newer (https://nodejs.org; macOS: brew install node).",
                    e);
        }
    }

    @Override
    public void close() {
        Optional.ofNullable(process).ifPresent(Process::destroy);
    }
}
