package io.millrace.python;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.base.Threads;
import io.millrace.base.WorkFolder;
import io.millrace.spill.ContainerMemory;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.flink.util.TimeUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Python process. One thread at a time sends it requests, while another one calls {@link #enforceLimits}.
 *
 * <p>The process first writes {@link #GREETING}. A request on its standard input, and the reply on its standard output, each have two lengths
 * (little-endian ints), a JSON header, and an Arrow message that may be empty.
 */
final class PythonWorker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PythonWorker.class);
    private static final byte[] GREETING = "\nmillrace worker 1\n".getBytes(UTF_8);
    private static final int MAX_REPLY_BYTES = 128 << 20;
    private static final int MAX_LOG_LINE_BYTES = 2_000;

    /** A smaller worker is not the reason for a full container. */
    private static final long MIN_STOPPED_BYTES = 64L << 20;

    private final PythonModule module;
    private final PythonLimits limits;
    private final Path folder =
            WorkFolder.get().resolve("python-" + UUID.randomUUID()).toAbsolutePath();
    private final Process process;
    private final Thread logger;

    private boolean hasGreeted;
    private volatile @Nullable Pending pending;
    private volatile @Nullable String killReason;
    private volatile String lastOutput = "";
    private volatile long lastUseNanos = System.nanoTime();
    private long lastMeasuredUseNanos;

    record Reply(JsonNode header, ByteBuffer body) {}

    private record Pending(Thread caller, long startNanos, Duration timeout) {}

    /** The process is gone. The message completes the words "the worker". */
    static final class LostException extends Exception {
        private static final long serialVersionUID = 1;

        LostException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    PythonWorker(PythonModule module, PythonLimits limits) {
        this.module = module;
        this.limits = limits;
        try {
            this.process = WorkerScripts.start(module, folder);
        } catch (RuntimeException e) {
            FileTrees.deleteQuietly(folder);
            throw e;
        }
        this.logger = Threads.startDaemon("millrace-python-log", this::logOutput);
    }

    /** Imports the module; the first request. */
    void load() {
        ObjectNode request =
                Json.mapper().createObjectNode().put("action", "load").put("module", module.name());
        PythonModule.Inline inline = module.inline();
        request.putPOJO(
                "inline",
                inline == null ? Map.of() : Map.of("name", inline.function(), "parameters", inline.parameters()));
        try {
            var unused = send(request, List.of(), limits.importTimeout());
        } catch (LostException e) {
            throw new PythonException(
                    "While it imported " + module.name() + ", the Python worker " + e.getMessage()
                            + (lastOutput.isEmpty() ? "" : ": " + lastOutput),
                    "Check that Python is 3.9 or newer, and what the module does at its top level.",
                    e);
        }
    }

    /**
     * @param body its parts, in heap buffers
     * @throws PythonException if the worker refuses the whole request
     */
    Reply send(ObjectNode request, List<ByteBuffer> body, Duration timeout) throws LostException {
        pending = new Pending(Thread.currentThread(), System.nanoTime(), timeout);
        try {
            awaitGreeting();
            write(Json.mapper().writeValueAsBytes(request.put("seconds", timeout.toMillis() / 1_000.0)), body);
            ByteBuffer lengths = read(2 * Integer.BYTES);
            Reply reply = new Reply(Json.parse(readBytes(lengths.getInt())), read(lengths.getInt()));
            if (reply.header().has("error")) {
                throw new PythonException(module, reply.header().path("error"));
            }
            return reply;
        } catch (IOException e) {
            throw new LostException(awaitEnd(), e);
        } finally {
            lastUseNanos = System.nanoTime();
            pending = null;
        }
    }

    /** Skips what a wrapper script or {@code sitecustomize} has printed. */
    private void awaitGreeting() throws IOException {
        for (int matched = 0; !hasGreeted; hasGreeted = matched == GREETING.length) {
            byte next = read(1).get();
            matched = next == GREETING[matched] ? matched + 1 : next == GREETING[0] ? 1 : 0;
        }
    }

    private void write(byte[] header, List<ByteBuffer> body) throws IOException {
        OutputStream out = process.getOutputStream();
        ByteBuffer lengths = ByteBuffer.allocate(2 * Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        lengths.putInt(header.length)
                .putInt(body.stream().mapToInt(ByteBuffer::remaining).sum());
        out.write(lengths.array());
        out.write(header);
        for (ByteBuffer part : body) {
            out.write(part.array(), part.arrayOffset() + part.position(), part.remaining());
        }
        out.flush();
    }

    private byte[] readBytes(int length) throws IOException {
        if (length < 0 || length > MAX_REPLY_BYTES) {
            kill("returned more than " + (MAX_REPLY_BYTES >> 20) + " MB");
            throw new IOException("a reply of " + Integer.toUnsignedLong(length) + " bytes");
        }
        byte[] bytes = new byte[length];
        if (process.getInputStream().readNBytes(bytes, 0, length) < length) {
            throw new EOFException();
        }
        return bytes;
    }

    private ByteBuffer read(int length) throws IOException {
        return ByteBuffer.wrap(readBytes(length)).order(ByteOrder.LITTLE_ENDIAN);
    }

    private String awaitEnd() {
        try {
            kill(
                    process.waitFor(1, TimeUnit.SECONDS)
                            ? "exited with status " + process.exitValue()
                            : "closed its pipes");
            logger.join(200);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            kill("was stopped");
        }
        return requireNonNull(killReason);
    }

    /** Kills the process if it exceeds a limit, or its caller is interrupted: a read from a pipe does not notice that. */
    void enforceLimits() {
        Pending call = pending;
        if (call != null && call.caller().isInterrupted()) {
            kill("was stopped");
        } else if (call != null
                && System.nanoTime() - call.startNanos() > call.timeout().toNanos()) {
            kill("did not answer within " + TimeUtils.formatWithHighestUnit(call.timeout()) + " ('"
                    + PythonLimits.TIMEOUT.key() + "')");
        } else if (call != null || lastUseNanos != lastMeasuredUseNanos) {
            lastMeasuredUseNanos = lastUseNanos;
            if (residentBytes() > limits.memory().getBytes()) {
                kill("used more than " + limits.memory().getMebiBytes() + " MB ('" + PythonLimits.MEMORY.key() + "')");
            }
        }
    }

    /** A limit on the address space would not do: Arrow and BLAS reserve gigabytes that they never touch. */
    private long residentBytes() {
        String pid = String.valueOf(process.pid());
        try {
            if (Files.isDirectory(Path.of("/proc/self"))) {
                return ContainerMemory.residentBytes(process.toHandle());
            }
            try (InputStream in =
                    new ProcessBuilder("ps", "-o", "rss=", "-p", pid).start().getInputStream()) {
                return Long.parseLong(new String(in.readAllBytes(), UTF_8).strip()) << 10;
            }
        } catch (IOException | NumberFormatException e) {
            return 0; // it has just ended
        }
    }

    /** Stops the largest worker if they all take more than the container has left. The kernel would kill the server. */
    static void enforce(ContainerMemory container, List<PythonWorker> all) {
        TreeMap<Long, PythonWorker> bySize = new TreeMap<>();
        long totalBytes = 0;
        for (PythonWorker worker : all) {
            long bytes = worker.isAlive() ? ContainerMemory.privateBytes(worker.process.toHandle()) : 0;
            bySize.put(bytes, worker);
            totalBytes += bytes;
        }
        if (totalBytes > container.bytesForChildren() && bySize.higherKey(MIN_STOPPED_BYTES) != null) {
            bySize.lastEntry()
                    .getValue()
                    .kill("used " + (bySize.lastKey() >> 20) + " MB when the container's "
                            + (container.limitBytes() >> 20)
                            + " MB were nearly full (raise that limit, or lower the heap)");
        }
    }

    boolean isAlive() {
        return killReason == null && process.isAlive();
    }

    /** Why it is not alive; it completes the words "the worker". */
    String end() {
        return Objects.requireNonNullElse(killReason, "has exited");
    }

    long idleNanos() {
        return System.nanoTime() - lastUseNanos;
    }

    private synchronized void kill(String reason) {
        if (killReason == null) {
            killReason = reason;
            List<ProcessHandle> children = process.descendants().toList(); // they would keep the pipes open
            process.toHandle().destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private void logOutput() {
        PythonModule.Inline inline = module.inline();
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try (InputStream in = process.getErrorStream()) {
            for (int next = in.read(); next >= 0; next = in.read()) {
                if (next == '\n' && line.size() > 0) {
                    lastOutput = line.toString(UTF_8).stripTrailing();
                    LOG.info("{}: {}", inline == null ? module.name() : inline.function(), lastOutput);
                    line.reset();
                } else if (next != '\n' && line.size() < MAX_LOG_LINE_BYTES) {
                    line.write(next);
                }
            }
        } catch (IOException e) {
            LOG.debug("The output of a Python worker has ended.", e);
        }
    }

    @Override
    public void close() {
        kill("was stopped");
        FileTrees.deleteQuietly(folder);
    }
}
