package io.millrace.app.service;

import io.millrace.access.Audit;
import io.millrace.access.AuditEntry;
import io.millrace.app.pipeline.PipelineAlerts;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.PlannedTable;
import io.millrace.planner.SqlFile;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The pipelines of a folder, one for every SQL file, and what becomes of them when the files change. */
public final class Service implements PipelineControl, AutoCloseable {
    private static final long LOOK_MILLIS = 500;
    private static final long POLL_MILLIS = 20;
    private static final long ORDER_SECONDS = 30;

    private final Notices notices;
    private final RemotePipelines elsewhere;
    private final Map<String, Supervisor> supervisors = new ConcurrentSkipListMap<>();
    private Map<String, List<PlannedTable>> shownElsewhere = Map.of();
    private volatile Supplier<List<ServedTable>> written = List::of;
    private PipelineAlerts alerts = PipelineAlerts.none();
    private volatile boolean isClosed;

    public Service(Notices notices) {
        this(notices, RemotePipelines.NOTHING);
    }

    /** @param elsewhere pipelines of the folder that run on other machines; closed with this */
    public Service(Notices notices, RemotePipelines elsewhere) {
        this.notices = notices;
        this.elsewhere = elsewhere;
    }

    /** Has the alerts of its pipelines raised; said before they start. */
    public void alertWith(PipelineAlerts newAlerts) {
        alerts = newAlerts;
    }

    /**
     * Starts a pipeline for every file of a project, and follows the files from now on. Returns at once.
     *
     * @throws MillraceException if there is no such folder
     */
    public void start(Project project, PipelineRuntime runtime, ServedTables served) {
        start(project.folder(), new ProjectPipelineFactory(runtime, project, served, notices));
    }

    /** Gets ready for a project that another process runs. */
    public Standby standBy(Project project, PipelineRuntime runtime, ServedTables served) {
        return new Standby(
                project, runtime, new ProjectPipelineFactory(runtime, project, served, notices), elsewhere, notices);
    }

    /** Starts with what a standby has, when the other process has ended. */
    public void start(Standby standby) {
        start(standby.folder(), standby.handOver());
    }

    /** The served tables that its pipelines write. */
    public List<ServedTable> writtenTables() {
        return written.get();
    }

    private void start(Path folder, ProjectPipelineFactory factory) {
        written = factory::written;
        SqlFolder files = new SqlFolder(folder, file -> !elsewhere.has(nameOf(file)));
        factory.alertWith(alerts, elsewhere::has);
        showElsewhere(factory);
        files.first().forEach(change -> take(change, factory, ""));
        Threads.startDaemon("sql-files", () -> follow(files, factory));
    }

    private void follow(SqlFolder files, PipelineFactory factory) {
        while (!isClosed) {
            try {
                Thread.sleep(LOOK_MILLIS);
            } catch (InterruptedException e) {
                return;
            }
            showElsewhere(factory);
            for (SqlFolder.Change change : files.look()) {
                String file = change.file().getFileName().toString();
                boolean isKnown = supervisors.containsKey(nameOf(change.file()));
                take(change, factory, file + (isKnown ? " has changed: the new version runs." : " is new: it runs."));
            }
        }
    }

    /** Their tables are served here, and nobody else may write them. */
    private void showElsewhere(PipelineFactory factory) {
        Map<String, List<PlannedTable>> now = elsewhere.tables();
        if (now.equals(shownElsewhere)) {
            return;
        }
        shownElsewhere.keySet().stream().filter(name -> !now.containsKey(name)).forEach(factory::forget);
        now.forEach(factory::showElsewhere);
        shownElsewhere = now;
    }

    private void take(SqlFolder.Change change, PipelineFactory factory, String notice) {
        String name = nameOf(change.file());
        ByteBuffer content = change.content();
        if (!elsewhere.has(name)) {
            Audit.record(AuditEntry.ofFile(change.file(), content));
        }
        if (content == null) {
            Supervisor gone = supervisors.remove(name);
            if (gone != null) {
                gone.close();
                factory.forget(name);
                if (elsewhere.has(name)) {
                    // Its state stays, for when it comes back.
                    shownElsewhere = Map.of();
                    showElsewhere(factory);
                    notices.say(name, name + " runs on a cluster from now on, and has ended here.");
                    return;
                }
                factory.end(name);
                notices.say(name, change.file().getFileName() + " is gone: " + name + " has ended.");
            }
            return;
        }
        synchronized (this) {
            if (isClosed) {
                return;
            }
            Supervisor supervisor = supervisors.computeIfAbsent(name, added -> new Supervisor(added, factory, notices));
            supervisor.save(() -> read(change.file(), content), notice);
        }
    }

    static SqlFile read(Path file, ByteBuffer content) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(content.duplicate())
                    .toString();
            return new SqlFile(file.toString(), text);
        } catch (CharacterCodingException e) {
            throw new MillraceException(ErrorCode.USAGE, "File " + file + " is not UTF-8 text", null, e);
        }
    }

    /** The file's name without its ending. */
    static String nameOf(Path file) {
        String name = file.getFileName().toString();
        return name.substring(0, name.lastIndexOf('.'));
    }

    /** The names of all pipelines. */
    public List<String> names() {
        return List.copyOf(supervisors.keySet());
    }

    /** Every pipeline, by name. Never waits for one. */
    public List<PipelineStatus> statuses() {
        return Stream.concat(
                        supervisors.values().stream()
                                .filter(Supervisor::isPipeline)
                                .map(Supervisor::status),
                        elsewhere.statuses().stream())
                .sorted(Comparator.comparing(PipelineStatus::name))
                .toList();
    }

    /** Waits until it is known of every pipeline whether it starts, at most the time given. */
    public void awaitStarted(Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (System.nanoTime() < deadline
                && !isClosed
                && statuses().stream().anyMatch(status -> status.state() == PipelineStatus.State.STARTING)) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** The first pipeline that has failed, tried again or not. */
    public Optional<PipelineStatus> failed() {
        return statuses().stream()
                .filter(status ->
                        status.state() == PipelineStatus.State.FAILED || status.state() == PipelineStatus.State.WAITING)
                .findFirst();
    }

    @Override
    public @Nullable PipelineStatus apply(String name, Action action) {
        if (elsewhere.has(name)) {
            return elsewhere.apply(name, action);
        }
        Supervisor supervisor = supervisors.get(name);
        if (supervisor == null || !supervisor.isPipeline()) {
            return null;
        }
        CompletableFuture<Void> done =
                switch (action) {
                    case START -> supervisor.start();
                    case STOP -> supervisor.stop();
                    case RESTART -> supervisor.restart();
                    case RESET -> supervisor.reset();
                    case ROLLBACK -> supervisor.rollBack();
                };
        try {
            done.get(ORDER_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            // It still starts: its status says so.
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return supervisor.status();
    }

    /** Ends all pipelines, side by side; within some seconds. Safe to call twice. */
    @Override
    public void close() {
        List<Supervisor> ending;
        synchronized (this) {
            isClosed = true;
            ending = new ArrayList<>(supervisors.values());
        }
        ending.forEach(Supervisor::end);
        ending.forEach(Supervisor::close);
        elsewhere.close();
    }
}
