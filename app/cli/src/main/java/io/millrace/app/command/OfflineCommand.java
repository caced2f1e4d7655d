package io.millrace.app.command;

import io.millrace.app.pipeline.PipelineRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that plans a project offline. If the project's server runs, it does the work, because its planner is loaded. */
abstract class OfflineCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--local", description = "Do not use the planner of the project's running server.")
    private boolean isLocal;

    abstract ProjectOptions project();

    /** Its own options for the server; empty if they make it write files or open connections. */
    abstract Optional<List<String>> serverOptions();

    /** Returns the exit code. */
    abstract int run(Invocation invocation);

    @Override
    public final Integer call() {
        boolean isDebug = spec.root().userObject() instanceof RootCommand root && root.isDebug();
        return isLocal || isDebug
                ? runHere()
                : serverOptions().flatMap(this::askServer).orElseGet(this::runHere);
    }

    private Optional<Integer> askServer(List<String> options) {
        List<String> arguments = new ArrayList<>(List.of(spec.name()));
        arguments.addAll(options);
        arguments.addAll(project().arguments());
        return CheckRequest.of(arguments).send(project().folder());
    }

    private int runHere() {
        try (PipelineRuntime runtime = ProjectOptions.runtime()) {
            return run(Invocation.local(runtime));
        }
    }
}
