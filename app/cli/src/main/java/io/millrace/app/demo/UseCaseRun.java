package io.millrace.app.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.RunSummary;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.Terminal;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableQuery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One run of a use case: its topics, its companion, its pipeline, and the replay of its events. */
public final class UseCaseRun implements AutoCloseable {
    private static final ObjectMapper JSON = Json.mapper();
    private static final long QUIET_MILLIS = 300;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final UseCase useCase;
    private final Path folder;
    private final List<Event> events;
    private final double speed;
    private final Stage stage;
    private final Companion companion;
    private final Path scratch;

    private List<ServedTable> tables = List.of();
    private volatile @Nullable RunningPipeline pipeline;
    private volatile @Nullable Thread replay;
    private volatile @Nullable MillraceException failure;
    private volatile boolean isClosed;

    /** What a use case runs on. The broker does not have its topics yet. */
    public record Stage(String broker, PipelineRuntime runtime, Serving serving, int workers, Terminal terminal) {}

    /** @param speed infinite: as fast as it goes */
    public UseCaseRun(UseCase useCase, Path folder, List<Event> events, double speed, Stage stage) throws IOException {
        this.useCase = useCase;
        this.folder = folder;
        this.events = events;
        this.speed = speed;
        this.stage = stage;
        this.companion = useCase.companion().get();
        this.scratch = Files.createTempDirectory("millrace-" + useCase.name() + "-");
    }

    /** @param ends whether the pipeline ends behind the last event */
    public RunningPipeline start(boolean ends) throws IOException, InterruptedException {
        createTopic(useCase.topic());
        int history = (int) events.stream().takeWhile(companion::isHistory).count();
        EventReplay.send(stage.broker(), useCase.topic(), events.subList(0, history), Double.POSITIVE_INFINITY);
        companion.prepare(this);
        Script script = script(
                ends
                        ? "'scan.bounded.mode' = 'specific-offsets', 'scan.bounded.specific-offsets' = 'partition:0,offset:"
                                + events.size() + "'"
                        : "'scan.bounded.mode' = 'unbounded'");
        stage.serving().showProject(sqlFile(), script);
        PlannedScript planned = stage.runtime().plan(script);
        tables = stage.serving().serve(useCase.name(), planned);
        RunningPipeline started = stage.runtime().start(useCase.name(), planned, stage.workers());
        pipeline = started;
        check();
        stage.serving().show(started);
        if (history > 0) {
            awaitHistory(started, history);
        }
        companion.watch(this);
        replay = Threads.startDaemon("replay", () -> replay(events.subList(history, events.size())));
        return started;
    }

    /** Until it is read and nothing comes of it any more: else the first events would wait behind it. */
    private void awaitHistory(RunningPipeline started, int history) throws InterruptedException {
        RunSummary before;
        do {
            before = started.summary();
            awaitTables();
        } while (!started.await(QUIET_MILLIS)
                && (before.rowsIn() < history
                        || before.rowsOut() != started.summary().rowsOut()));
    }

    private void replay(List<Event> rest) {
        try {
            EventReplay.send(stage.broker(), useCase.topic(), rest, speed);
            stage.terminal().say(String.format(Locale.ROOT, "All %,d events are written.", events.size()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            fail(new MillraceException(ErrorCode.UNAVAILABLE, "The replay has failed: " + e.getMessage(), null, e));
        }
    }

    /** Something that the pipeline waits for is gone: it is stopped, and {@link #check} says why. */
    void fail(MillraceException reason) {
        if (!isClosed) {
            failure = reason;
            Optional.ofNullable(pipeline).ifPresent(RunningPipeline::close);
        }
    }

    /** Throws what has stopped the run, if anything has. */
    public void check() {
        if (failure != null) {
            throw failure;
        }
    }

    /** When the pipeline has ended: waits for its tables, and says how good they are. */
    public List<String> report() throws IOException {
        check();
        awaitTables();
        return companion.report(this);
    }

    private void awaitTables() {
        if (!stage.serving().awaitCurrent(PATIENCE)) {
            throw new MillraceException(ErrorCode.UNAVAILABLE, "The served tables did not catch up with their topics");
        }
    }

    public List<ServedTable> tables() {
        return tables;
    }

    public Path sqlFile() {
        return folder.resolve(useCase.name() + ".sql");
    }

    /** @param bounds options that say where its topics end */
    Script script(String bounds) throws IOException {
        return Script.read(
                List.of(new SqlFile(sqlFile().toString(), Files.readString(sqlFile()))),
                Map.of(
                        SqlDialect.KEY,
                        SqlDialect.DEFAULT.toString(),
                        "BROKER",
                        stage.broker(),
                        "DATA",
                        folder.toString(),
                        "MODELS",
                        scratch.toString(),
                        "BOUNDS",
                        bounds));
    }

    /** With one partition, which keeps the order of the data. */
    void createTopic(String name) {
        try (Topics topics = new Topics(stage.broker(), PATIENCE)) {
            topics.create(TopicSpec.of(name).withPartitions(1));
        }
    }

    ServedTable table(String name) {
        return stage.serving()
                .tables()
                .find(name)
                .orElseThrow(() -> new MillraceException(
                        ErrorCode.NOT_FOUND,
                        "The demo reads the table " + name + ", which " + sqlFile() + " does not serve"));
    }

    /** Up to {@link TableQuery#MAX_LIMIT} rows, in the table's own order. */
    List<JsonNode> rows(String name) {
        ServedTable table = table(name);
        return table.query(TableQuery.all(table.descriptor(), TableQuery.MAX_LIMIT)).rows().stream()
                .map(row -> json(row.json()))
                .toList();
    }

    static JsonNode json(byte[] bytes) {
        try {
            return JSON.readTree(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Stage stage() {
        return stage;
    }

    List<Event> events() {
        return events;
    }

    boolean isPaced() {
        return Double.isFinite(speed);
    }

    /** A folder that goes with the run. */
    Path scratch() {
        return scratch;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        Optional.ofNullable(replay).ifPresent(Thread::interrupt);
        Optional.ofNullable(pipeline).ifPresent(RunningPipeline::close);
        companion.close();
        FileTrees.deleteQuietly(scratch);
    }
}
