package io.millrace.app.control;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.pipeline.Terminal;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace start}, {@code stop}, {@code restart}, {@code reset}, {@code rollback} and {@code apply}: what happens to pipelines that are named. */
public abstract class ControlCommand implements Callable<Integer> {
    private static final Set<String> TROUBLED = Set.of("failed", "waiting");

    private final String action;

    @Parameters(paramLabel = "NAME", arity = "1..*", description = "The pipelines, as millrace status lists them.")
    private List<String> names = new ArrayList<>();

    @Mixin
    private ServiceOptions service = new ServiceOptions();

    private ControlCommand(String action) {
        this.action = action;
    }

    /** Starts what was stopped or has failed. */
    @Command(
            name = "start",
            description = "Start pipelines that were stopped or have failed.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    public static final class Start extends ControlCommand {
        public Start() {
            super("start");
        }
    }

    /** Stops pipelines until somebody starts them. */
    @Command(
            name = "stop",
            description = "Stop pipelines until millrace start. The others keep running.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    public static final class Stop extends ControlCommand {
        public Stop() {
            super("stop");
        }
    }

    /** Ends pipelines and starts them again. */
    @Command(
            name = "restart",
            description = "Stop pipelines and start them again. They keep their state and their served tables.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    public static final class Restart extends ControlCommand {
        public Restart() {
            super("restart");
        }
    }

    /** Starts pipelines from nothing. */
    @Command(
            name = "reset",
            description = {
                "Remove the state of pipelines and all rows of the served tables that they write, and restart them from scratch.",
                "Other sinks with a key get the difference, and append-only sinks only the results of new events."
            },
            mixinStandardHelpOptions = true,
            sortOptions = false)
    public static final class Reset extends ControlCommand {
        @Option(
                names = "--resend",
                description = "Send every sink all rows again, for example because it has lost them.")
        private boolean resends;

        @Option(
                names = {"--yes", "-y"},
                description = "Do not ask if rows would be lost because their events have expired.")
        private boolean acceptsLoss;

        public Reset() {
            super("reset");
        }

        @Override
        String parameters() {
            return resends ? "?resend=true" : "";
        }

        @Override
        JsonNode order(PipelineAccess client, String name) throws InterruptedException {
            try {
                if (!acceptsLoss) {
                    return super.order(client, name);
                }
            } catch (PipelineAccess.LossException e) {
                if (!new Terminal().confirm(e.getMessage() + ".")) {
                    throw new MillraceException(
                            ErrorCode.USAGE,
                            String.valueOf(e.getMessage()),
                            "Nothing was changed. Add --yes to accept the loss.",
                            null);
                }
            }
            return client.control(name, action() + (resends ? parameters() + "&" : "?") + PipelineAccess.ACCEPT_LOSS);
        }
    }

    /** Goes back to the version before. */
    @Command(
            name = "rollback",
            description = {
                "Return pipelines to their previous version. It resumes where it stopped, and takes over when it has"
                        + " caught up.",
                "A version that has not taken over yet is discarded. A second rollback goes forward again."
            },
            mixinStandardHelpOptions = true,
            sortOptions = false)
    public static final class Rollback extends ControlCommand {
        @Option(names = "--to", paramLabel = "VERSION", description = "Another version that millrace history lists.")
        private @Nullable String version;

        public Rollback() {
            super("rollback");
        }

        @Override
        String parameters() {
            return version == null ? "" : "?to=" + ServiceClient.encoded(version);
        }
    }

    /** Starts a version that waits for a decision. */
    @Command(
            name = "apply",
            description =
                    "Start the waiting version of pipelines. If it needs a decision, millrace plan says what each choice does.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    public static final class Apply extends ControlCommand {
        @ArgGroup
        private Choice choice = new Choice();

        private static final class Choice {
            @Option(
                    names = "--keep-state",
                    description = "Keep the state that fits, and apply the new SQL to events from now on.")
            private boolean keepsState;

            @Option(names = "--rebuild", description = "Compute what has changed from the input that is left.")
            private boolean rebuilds;
        }

        public Apply() {
            super("apply");
        }

        @Override
        String action() {
            return choice.keepsState ? "keep-state" : choice.rebuilds ? "rebuild" : super.action();
        }
    }

    String action() {
        return action;
    }

    /** The query of its request; empty if there is none. */
    String parameters() {
        return "";
    }

    JsonNode order(PipelineAccess client, String name) throws InterruptedException {
        return client.control(name, action() + parameters());
    }

    /** Prints the answer to an order, and returns whether the pipeline is well. */
    static boolean report(String name, JsonNode after) {
        String state = after.path("state").asText();
        System.out.println(name + ": " + state);
        if (TROUBLED.contains(state)) {
            System.err.println(StatusText.problem(after.path("problem")));
        }
        return !TROUBLED.contains(state);
    }

    @Override
    public Integer call() throws Exception {
        // What runs on a cluster without a server takes only the plain orders.
        PipelineAccess client =
                parameters().isEmpty() && !action().equals("apply") ? service.access() : service.server();
        boolean isWell = true;
        for (String name : names) {
            isWell &= report(name, order(client, name));
        }
        return isWell ? 0 : 1;
    }
}
