package io.millrace.bench.run;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A process like this one: the same Java, class path and options. */
public final class ChildJvm {
    /** What starts so is said of each engine by itself: see {@link BenchEngine#jvmOptions}. */
    private static final List<String> OF_ENGINES = BenchEngine.NATIVE.jvmOptions().stream()
            .map(option -> option.replaceFirst("=.*", ""))
            .toList();

    private ChildJvm() {}

    /**
     * Starts a process. Its errors are shown.
     *
     * @param options further options of the JVM; they win over those of this process
     * @param output where its standard output goes; by {@code PIPE} somebody has to read it
     */
    public static Process start(
            Class<?> main, List<String> options, List<String> arguments, ProcessBuilder.Redirect output)
            throws IOException {
        return start(main, options, arguments, output, List.of());
    }

    /** @param before words before the command, such as {@code taskset -c 0} */
    static Process start(
            Class<?> main,
            List<String> options,
            List<String> arguments,
            ProcessBuilder.Redirect output,
            List<String> before)
            throws IOException {
        return command(main, options, arguments, before)
                .redirectOutput(output)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    static ProcessBuilder command(Class<?> main, List<String> options, List<String> arguments, List<String> before) {
        return command(main, options, arguments, before, System.getProperty("java.class.path"));
    }

    /** @param jars further jars for its class path */
    public static ProcessBuilder withJars(
            Class<?> main, List<String> options, List<String> arguments, List<Path> jars) {
        StringBuilder classPath = new StringBuilder(System.getProperty("java.class.path"));
        jars.forEach(jar -> classPath.append(File.pathSeparator).append(jar));
        return command(main, options, arguments, List.of(), classPath.toString());
    }

    private static ProcessBuilder command(
            Class<?> main, List<String> options, List<String> arguments, List<String> before, String classPath) {
        List<String> command = new ArrayList<>(before);
        command.add(ProcessHandle.current().info().command().orElse("java"));
        for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (isForAny(option)) {
                command.add(option);
            }
        }
        command.addAll(options);
        command.addAll(List.of("-cp", classPath, main.getName()));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    /** Not what would have several processes write one file, or listen on one port. */
    private static boolean isForAny(String option) {
        return OF_ENGINES.stream().noneMatch(option::startsWith)
                && !option.contains("SharedArchive")
                && !option.startsWith("-agentlib")
                && !option.startsWith("-javaagent");
    }
}
