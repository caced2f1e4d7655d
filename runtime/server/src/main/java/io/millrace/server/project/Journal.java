package io.millrace.server.project;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.base.Scheduler;
import io.millrace.data.Secrets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * What a service has said, in a file, an {@link Entry} a line as JSON. When the file is full it becomes {@code up.log.old},
 * and a new one begins.
 */
public final class Journal implements AutoCloseable {
    private static final long FULL_BYTES = 8L << 20;
    /** Their notices are written for people, see {@code ConsoleLog}. */
    private static final List<String> HEARD =
            List.of("io.millrace.connect", "io.millrace.engine", "io.millrace.backbone");

    private static final ObjectMapper JSON = Json.mapper();

    private final Path file;
    private final Supplier<List<String>> pipelines;
    private final Listener listener = new Listener();

    /**
     * Something that was said.
     *
     * @param at when, as {@link Instant} writes it
     * @param pipeline whom it is about; null for all
     */
    public record Entry(String at, @Nullable String pipeline, String text) {}

    /** @param pipelines the names of all pipelines: their jobs and threads are named after them, which tells who says something */
    public Journal(Path file, Supplier<List<String>> pipelines) {
        this.file = file;
        this.pipelines = pipelines;
        listener.start();
        loggers().forEach(logger -> logger.addAppender(listener));
    }

    private static List<Logger> loggers() {
        return HEARD.stream()
                .map(LoggerFactory::getLogger)
                .filter(Logger.class::isInstance)
                .map(Logger.class::cast)
                .toList();
    }

    private final class Listener extends AppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            write(pipelineOf(Scheduler.currentName()), event.getFormattedMessage());
        }
    }

    private @Nullable String pipelineOf(String thread) {
        return pipelines.get().stream()
                .filter(name -> thread.equals(name) || thread.startsWith(name + "-"))
                .max(Comparator.comparing(String::length))
                .orElse(null);
    }

    /** Writes something down; a disk that takes nothing does not stop anybody. */
    public synchronized void write(@Nullable String pipeline, String text) {
        try {
            if (Files.exists(file) && Files.size(file) >= FULL_BYTES) {
                AtomicFile.rename(file, old(file));
            }
            String now = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
            String line = JSON.writeValueAsString(new Entry(now, pipeline, Secrets.hide(text))) + "\n";
            Files.writeString(file, line, StandardCharsets.UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            // It was said on standard error as well.
        }
    }

    /** The file that was full before this one. */
    public static Path old(Path file) {
        return file.resolveSibling(file.getFileName() + ".old");
    }

    @Override
    public void close() {
        loggers().forEach(logger -> logger.detachAppender(listener));
        listener.stop();
    }
}
