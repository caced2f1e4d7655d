package io.millrace.app;

import io.millrace.testkit.Await;
import io.millrace.testkit.ShortLivedJvm;
import io.millrace.testkit.leak.CheckedServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A command line in a process of its own, with what it printed in files. */
public final class CommandProcess implements AutoCloseable {
    /**
     * Put before a command. What a shell runs in the background ignores Ctrl-C, and so does every process below it, these
     * tests among them; GNU's {@code env} sets that right. Empty where there is none.
     */
    private static final List<String> HEEDING_INTERRUPTS = heedingInterrupts();

    private final Process process;
    private final Path outFile;
    private final Path errFile;

    private CommandProcess(Process process, Path outFile, Path errFile) {
        this.process = process;
        this.outFile = outFile;
        this.errFile = errFile;
    }

    /** @param folder the working directory, and where its output goes */
    public static CommandProcess start(Path folder, String... arguments) throws IOException {
        Path out = folder.resolve("stdout.txt");
        return start(folder, ProcessBuilder.Redirect.PIPE, ProcessBuilder.Redirect.to(out.toFile()), arguments);
    }

    static CommandProcess start(
            Path folder, ProcessBuilder.Redirect input, ProcessBuilder.Redirect output, String... arguments)
            throws IOException {
        return start(folder, input, output, Main.class, List.of(), Map.of(), arguments);
    }

    /**
     * @param main what is run instead of {@link Main}
     * @param options for the JVM
     */
    public static CommandProcess start(Path folder, Class<?> main, List<String> options, String... arguments)
            throws IOException {
        return start(folder, main, options, Map.of(), arguments);
    }

    /** The same with additional environment variables. */
    public static CommandProcess start(
            Path folder, Class<?> main, List<String> options, Map<String, String> environment, String... arguments)
            throws IOException {
        ProcessBuilder.Redirect out =
                ProcessBuilder.Redirect.to(folder.resolve("stdout.txt").toFile());
        return start(folder, ProcessBuilder.Redirect.PIPE, out, main, options, environment, arguments);
    }

    private static CommandProcess start(
            Path folder,
            ProcessBuilder.Redirect input,
            ProcessBuilder.Redirect output,
            Class<?> main,
            List<String> options,
            Map<String, String> environment,
            String... arguments)
            throws IOException {
        return start(folder, input, output, command(folder, main, options, arguments), environment);
    }

    private static CommandProcess start(
            Path folder,
            ProcessBuilder.Redirect input,
            ProcessBuilder.Redirect output,
            List<String> command,
            Map<String, String> environment)
            throws IOException {
        Path err = folder.resolve("stderr.txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectInput(input)
                .redirectOutput(output)
                .redirectError(err.toFile());
        builder.environment().putAll(environment);
        return new CommandProcess(builder.start(), folder.resolve("stdout.txt"), err);
    }

    /** Runs another build, such as an unpacked package or an earlier release, through its {@code millrace} script. */
    public static CommandProcess launch(
            Path launcher, Path folder, List<String> options, Map<String, String> environment, String... arguments)
            throws IOException {
        Map<String, String> all = new HashMap<>(environment);
        all.put("MILLRACE_JAVA_OPTIONS", ShortLivedJvm.TEXT + " -Xmx1g " + String.join(" ", options));
        return start(
                folder,
                ProcessBuilder.Redirect.PIPE,
                ProcessBuilder.Redirect.to(folder.resolve("stdout.txt").toFile()),
                Stream.concat(Stream.of(launcher.toString()), Stream.of(FlinkDialect.pin(folder, arguments)))
                        .toList(),
                all);
    }

    /** The command of such a process, for a test in which another program starts it. */
    static List<String> command(Path folder, Class<?> main, List<String> options, String... arguments) {
        List<String> command = java(folder);
        command.addAll(ClassArchive.options());
        command.addAll(CheckedServer.command(options, main, FlinkDialect.pin(folder, arguments)));
        return command;
    }

    /** The start of the command, up to the class path. */
    static List<String> java(Path folder) {
        List<String> command = new ArrayList<>(HEEDING_INTERRUPTS);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ShortLivedJvm.OPTIONS);
        command.addAll(List.of("-XX:+UseSerialGC", "-Xmx1g"));
        for (String opened : List.of("java.lang", "java.util", "java.nio")) {
            command.add("--add-opens=java.base/" + opened + "=ALL-UNNAMED");
        }
        command.add("-Dmillrace.cache=" + CommandRun.cache());
        command.add("-Duser.home=" + folder);
        return command;
    }

    private static List<String> heedingInterrupts() {
        List<String> prefix = List.of("env", "--default-signal=INT");
        try {
            Process tried = new ProcessBuilder(
                            Stream.concat(prefix.stream(), Stream.of("true")).toList())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return tried.waitFor() == 0 ? prefix : List.of();
        } catch (IOException e) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    public String out() throws IOException {
        return Files.readString(outFile);
    }

    public String err() throws IOException {
        return Files.readString(errFile);
    }

    /** Ctrl-C. */
    void interrupt() throws Exception {
        Process kill = new ProcessBuilder("kill", "-INT", String.valueOf(process.pid()))
                .redirectOutput(new File("/dev/null"))
                .start();
        if (!kill.waitFor(Await.LIMIT.toSeconds(), TimeUnit.SECONDS) || kill.exitValue() != 0) {
            throw new IllegalStateException("the signal could not be sent");
        }
    }

    /** Waits for the end and gives the exit code. */
    int await(Duration limit) throws Exception {
        if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new AssertionError("still running after " + limit + "; it said:\n" + err());
        }
        return process.exitValue();
    }

    public Process process() {
        return process;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
