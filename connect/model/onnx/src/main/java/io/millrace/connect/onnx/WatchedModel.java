package io.millrace.connect.onnx;

import io.millrace.base.Threads;
import io.millrace.data.Batch;
import io.millrace.dataflow.ColumnModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The model that a file holds, as the file changes. A new version is loaded and checked on a thread of its own while the old one
 * answers; the first call of the next epoch swaps them.
 */
final class WatchedModel implements ColumnModel {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedModel.class);

    private final DeclaredModel declared;
    private final ScheduledExecutorService watcher;

    /** The file as the watcher saw it last. */
    private String seen;

    private ModelVersion current;
    private @Nullable ModelVersion next;
    private long currentEpoch = -1;

    WatchedModel(DeclaredModel declared) {
        this.declared = declared;
        this.seen = stamp();
        this.current = ModelVersion.load(declared);
        this.watcher = Executors.newSingleThreadScheduledExecutor(Threads.daemonFactory("model-" + declared.name()));
        long millis = declared.reloadInterval().toMillis();
        if (millis > 0) {
            Future<?> unused = watcher.scheduleWithFixedDelay(this::look, millis, millis, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public Batch predict(long epoch, Batch features) {
        return versionOf(epoch).predict(features);
    }

    private synchronized ModelVersion versionOf(long epoch) {
        if (epoch != currentEpoch && next != null) {
            LOG.info("Model {}: version {} replaces {} in epoch {}", declared.name(), next.id(), current.id(), epoch);
            current.close();
            current = next;
            next = null;
        }
        currentEpoch = epoch;
        return current;
    }

    /** Loads the file if it has changed. */
    void look() {
        String now = stamp();
        if (now.equals(seen)) {
            return;
        }
        seen = now;
        try {
            offer(ModelVersion.load(declared));
        } catch (RuntimeException e) {
            LOG.warn("{}. The previous version stays in use.", e.getMessage());
        }
    }

    private synchronized void offer(ModelVersion loaded) {
        if (watcher.isShutdown()) {
            loaded.close();
            return;
        }
        if (next != null) {
            next.close();
        }
        next = loaded;
    }

    private String stamp() {
        try {
            BasicFileAttributes file = Files.readAttributes(Path.of(declared.path()), BasicFileAttributes.class);
            return file.fileKey() + " " + file.lastModifiedTime() + " " + file.size();
        } catch (IOException e) {
            return ""; // loading it says what is wrong
        }
    }

    @Override
    public synchronized void close() {
        if (watcher.isShutdown()) {
            return;
        }
        watcher.shutdown();
        current.close();
        if (next != null) {
            next.close();
        }
    }
}
