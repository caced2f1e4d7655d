package io.millrace.bench.run;

import io.millrace.base.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Starts the processes that are measured. Each reads its request from a JSON file, and writes its result to another.
 *
 * @param heap the largest heap of each, such as {@code 4g}
 * @param jvmOptions further options of their JVMs
 * @param isTuned see {@link NexmarkSettings#isTuned}
 * @param timeoutSeconds after which one is stopped, and has failed
 * @param folder for those files
 */
record EngineProcesses(String heap, List<String> jvmOptions, boolean isTuned, long timeoutSeconds, Path folder) {
    /** @param classPath what the process needs besides the class path of this one */
    QueryResult run(QueryRun run, List<Path> classPath) throws IOException, InterruptedException {
        return run(
                QueryProcess.class,
                run.engine(),
                classPath,
                run,
                QueryResult.class,
                problem -> QueryResult.problem(run, problem));
    }

    /** @param failed makes the result of a process that has left none */
    <T> T run(
            Class<?> main,
            BenchEngine engine,
            List<Path> classPath,
            Object run,
            Class<T> resultType,
            Function<String, T> failed)
            throws IOException, InterruptedException {
        Path request = folder.resolve("run.json");
        Path answer = folder.resolve("result.json");
        Files.deleteIfExists(answer);
        Json.mapper().writeValue(request.toFile(), run);
        List<String> options = new ArrayList<>(List.of("-Xmx" + heap));
        options.addAll((isTuned && !engine.isFlink() ? BenchEngine.NATIVE : engine).jvmOptions());
        options.addAll(jvmOptions);
        Process process = ChildJvm.withJars(main, options, List.of(request.toString(), answer.toString()), classPath)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            if (!process.waitFor(timeoutSeconds, TimeUnit.SECONDS)) {
                return failed.apply("stopped after " + timeoutSeconds + " s");
            }
        } finally {
            var unused = process.destroyForcibly().waitFor();
        }
        return Files.exists(answer)
                ? Json.mapper().readValue(answer.toFile(), resultType)
                : failed.apply("its process ended with exit code " + process.exitValue());
    }
}
