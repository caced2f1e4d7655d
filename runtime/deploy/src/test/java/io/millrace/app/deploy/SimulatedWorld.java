package io.millrace.app.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.job.StatusLog;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Steps;
import io.millrace.engine.job.JobStatus;
import io.millrace.flink.cluster.SessionCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a deployment finds outside its process: the tables, the jobs' logs, a cluster, a server, and time. Any call may be the last one of its process,
 * before or after it has had its effect.
 */
final class SimulatedWorld implements JobSite {
    private static final int MAX_PAUSES = 2_000;

    final Random random;
    final Path project;
    final List<String> story = new ArrayList<>();
    final SimulatedFiles files = new SimulatedFiles(this);
    final SimulatedCluster cluster = new SimulatedCluster(this);
    final SimulatedServer server;

    /** By view, what its table shows. */
    final Map<Integer, State> tables = new HashMap<>();

    /** By run. */
    final Map<String, JobStatus> statuses = new HashMap<>();

    /** By run, the uploaded state of each pipeline. */
    final Map<String, Map<String, State>> imports = new HashMap<>();

    /** The number of events so far. None can be read a second time. */
    long input = 1;

    /** On average, so many calls pass between two faults; 0 if there are none. */
    int faultInterval;

    private long nanos;
    private int pauses;

    /** The folder at the moment of a crash; null while the process lives. */
    private @Nullable Map<Path, byte[]> atCrash;

    /**
     * The state of a view, or the rows of its table.
     *
     * @param view stays the same through renames
     * @param events how many it includes
     */
    record State(int view, int version, long events) {
        State at(long newEvents) {
            return new State(view, version, newEvents);
        }
    }

    /** Unwinds a process that has been killed. What it does meanwhile is undone. */
    static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** The work of a process. */
    @FunctionalInterface
    interface Command {
        void run() throws Exception;
    }

    SimulatedWorld(long seed, Path project) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.project = project;
        this.server = new SimulatedServer(this);
    }

    /** As a new process sees them. */
    Deployments deployments() {
        return new Deployments(project, this);
    }

    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    boolean isFault() {
        return faultInterval > 0 && oneIn(faultInterval);
    }

    /** Returns false if the process has crashed or failed. Without faults it must succeed, or refuse. */
    boolean run(String name, Command command) throws Exception {
        story.add(name);
        pauses = 0;
        Steps.watch(this::step);
        try {
            command.run();
            return atCrash == null;
        } catch (Crash e) {
            return false;
        } catch (MillraceException e) {
            story.add("error: " + e.getMessage());
            if (faultInterval == 0 && e.code() != ErrorCode.USAGE) {
                throw e;
            }
            return false;
        } finally {
            Steps.watch(any -> {});
            restoreFolder();
        }
    }

    /** Others may act here, and the process may crash. */
    void step(String name) {
        if (atCrash != null) {
            throw new Crash();
        } else if (isFault()) {
            story.add("crash at " + name);
            atCrash = readFolder();
            throw new Crash();
        } else if (oneIn(4)) {
            advance();
        }
    }

    /** A call to another machine, whose request or answer may be lost. */
    <T> T call(String name, Supplier<T> effect) {
        step("calling " + name);
        loseIfFault("the request " + name);
        T answer = effect.get();
        step("having called " + name);
        loseIfFault("the answer to " + name);
        return answer;
    }

    void call(String name, Runnable effect) {
        var unused = call(name, () -> {
            effect.run();
            return true;
        });
    }

    private void loseIfFault(String what) {
        if (isFault() && oneIn(2)) {
            story.add("lost " + what);
            throw new MillraceException(ErrorCode.UNAVAILABLE, what + " was lost");
        }
    }

    void advance() {
        input += random.nextInt(2);
        if (random.nextBoolean()) {
            server.step();
        } else {
            cluster.step();
        }
    }

    /** A writer delivers its state. It must be the only one, and have all that its table has. */
    void write(String writer, State state) {
        assertThat(server.writersOf(state.view()) + cluster.writersOf(state.view()))
                .as("the writers of view %d when %s delivers", state.view(), writer)
                .isLessThan(2);
        requireCurrent(writer, state);
        tables.put(state.view(), state);
    }

    void requireCurrent(String writer, State state) {
        State shown = tables.get(state.view());
        if (shown != null) {
            assertThat(state.events())
                    .as("the events in %s of %s", state, writer)
                    .isGreaterThanOrEqualTo(shown.events());
            assertThat(state.version())
                    .as("the version in %s of %s", state, writer)
                    .isGreaterThanOrEqualTo(shown.version());
        }
    }

    private Map<Path, byte[]> readFolder() {
        Map<Path, byte[]> content = new HashMap<>();
        try (Stream<Path> all = Files.walk(project)) {
            for (Path file : all.filter(Files::isRegularFile)
                    .filter(SimulatedWorld::isData)
                    .toList()) {
                content.put(file, Files.readAllBytes(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return content;
    }

    private static boolean isData(Path file) {
        return !file.toString().endsWith(".lock");
    }

    private void restoreFolder() throws IOException {
        Map<Path, byte[]> content = atCrash;
        atCrash = null;
        if (content != null) {
            for (Path file : readFolder().keySet()) {
                Files.delete(file);
            }
            for (Map.Entry<Path, byte[]> file : content.entrySet()) {
                Files.write(file.getKey(), file.getValue());
            }
        }
    }

    @Override
    public SessionCluster cluster(URI address) {
        return cluster;
    }

    @Override
    public StatusLog openLog(String broker, String run) {
        return new StatusLog() {
            @Override
            public void create() {}

            @Override
            public @Nullable JobStatus readStatus() {
                return call("status", () -> Optional.ofNullable(statuses.get(run)))
                        .orElse(null);
            }

            @Override
            public @Nullable JobStatus followStatus() {
                return readStatus();
            }

            @Override
            public void deleteImport() {
                call("delete import", () -> imports.remove(run) != null);
            }

            @Override
            public void delete() {
                deleteImport();
                call("delete status", () -> statuses.remove(run) != null);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public boolean hasServer(Path ofProject) {
        return true;
    }

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public void pause(long millis) {
        assertThat(pauses++).as("the pauses of one command").isLessThan(MAX_PAUSES);
        nanos += TimeUnit.MILLISECONDS.toNanos(4 * millis);
        if (atCrash != null) {
            throw new Crash();
        }
        assertThat(JobOperation.tryBegin(deployments(), any -> {}))
                .as("a second command")
                .isNull();
        advance();
    }
}
