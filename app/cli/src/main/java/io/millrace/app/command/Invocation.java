package io.millrace.app.command;

import io.millrace.app.check.Workspace;
import io.millrace.app.pipeline.PipelineRuntime;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What an {@link OfflineCommand} uses of the process that the user has started, even if it runs in the server.
 *
 * @param out takes the text for standard output
 * @param err takes the text for standard error
 */
record Invocation(
        PipelineRuntime runtime,
        Workspace workspace,
        Map<String, String> environment,
        Consumer<String> out,
        Consumer<String> err) {
    static Invocation local(PipelineRuntime runtime) {
        return new Invocation(runtime, Workspace.OWN, System.getenv(), System.out::print, System.err::print);
    }

    void println(String line) {
        out.accept(line + System.lineSeparator());
    }

    void note(String line) {
        err.accept(line + System.lineSeparator());
    }
}
