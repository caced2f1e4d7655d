package io.millrace.backbone;

import static io.millrace.backbone.BrokerException.Reason.BROKER_FAILED;
import static io.millrace.backbone.BrokerException.Reason.DIRECTORY_DAMAGED;

import io.millrace.base.Causes;
import io.millrace.base.Threads;
import io.millrace.kafka.LocalLog;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kafka.network.SocketServer;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaApis;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.server.SharedServer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.metadata.properties.MetaPropertiesEnsemble;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.raft.QuorumConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Tuple2;

/**
 * A real Kafka broker in this process: one KRaft node, controller and broker in one, that every Kafka client can use.
 *
 * <p>It listens on the loopback addresses only, unless {@link BrokerOptions#outside} lets others in. With a data directory its topics, offsets and cluster id outlive the
 * process; without one they go when it is closed. Closing is safe at any time, more than once and from any thread, and
 * returns within {@value #CLOSE_TIMEOUT_MILLIS} ms even if Kafka does not.
 *
 * <p>Kafka logs through SLF4J under {@code org.apache.kafka}, {@code kafka} and {@code state.change.logger}; the
 * application's logging configuration decides how much of it is seen.
 */
public final class EmbeddedBroker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedBroker.class);
    private static final long CLOSE_TIMEOUT_MILLIS = 4_500;

    /** The session of a broker that is not forgotten ends little later by itself. */
    private static final long FORGETTING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final String HOST = "127.0.0.1";

    private final BrokerOptions options;
    private final DataDirectory directory;
    private final Listeners listeners;
    private final Faults faults;
    private final SegmentSync segments = new SegmentSync();

    /** Null until started that far; a broker that fails on the way is closed as far as it came. */
    private @Nullable SharedServer shared;

    private @Nullable ControllerServer controller;
    private @Nullable BrokerServer broker;
    private @Nullable RequestGate gate;
    private @Nullable BrokerLog sharedLog;
    private volatile @Nullable LogCompactor compactor;
    private List<String> losses = List.of();
    private boolean closed;

    private EmbeddedBroker(BrokerOptions options, DataDirectory directory, Listeners listeners) {
        this.options = options;
        this.directory = directory;
        this.listeners = listeners;
        this.faults = new Faults(directory, options.onFailure());
    }

    /**
     * Starts a broker and returns when clients can use it.
     *
     * @throws BrokerException when the options are wrong, the port is taken, or the data directory cannot be used; all
     *     that was opened is closed again
     */
    public static EmbeddedBroker start(BrokerOptions options) {
        return start(options, CompactionHolds.NONE);
    }

    /** The same with limits for the compaction of its topics. */
    public static EmbeddedBroker start(BrokerOptions options, CompactionHolds holds) {
        DataDirectory directory = DataDirectory.open(options.dataDirectory());
        Listeners listeners;
        try {
            listeners = Listeners.bind(options);
        } catch (RuntimeException e) {
            directory.close();
            throw e;
        }
        EmbeddedBroker broker = new EmbeddedBroker(options, directory, listeners);
        try {
            directory.addBallast();
            broker.startServers(holds);
            return broker;
        } catch (BrokerException e) {
            broker.close();
            throw e;
        } catch (Exception | Error e) { // a full disk under a mapped file is an InternalError
            BrokerException failure = broker.explain(e);
            broker.close();
            throw failure;
        }
    }

    private void startServers(CompactionHolds holds) throws Exception {
        Map<String, String> settings = BrokerSettings.of(options, listeners, directory.kafkaFolder());
        KafkaConfig config = new KafkaConfig(settings, false);
        format(config);
        Tuple2<MetaPropertiesEnsemble, BootstrapMetadata> stored =
                KafkaRaftServer.initializeLogDirs(config, LOG, "Embedded broker: ");
        LogEnds ends = LogEnds.beforeStart(directory.kafkaFolder());
        gate = RequestGate.open(directory.kafkaFolder());
        faults.watch();
        KafkaConfig ofBroker = new LogCompactor.WithoutCleanerThreads(settings);
        SharedServer sharedServer =
                new SharedServer(
                        config,
                        stored._1(),
                        Time.SYSTEM,
                        new Metrics(),
                        CompletableFuture.completedFuture(QuorumConfig.parseVoterConnections(
                                List.of(settings.get(QuorumConfig.QUORUM_VOTERS_CONFIG)))),
                        List.of(),
                        faults,
                        listeners) {
                    @Override
                    public KafkaConfig brokerConfig() {
                        return ofBroker;
                    }

                    /** Under the name of this class, Kafka's progress messages would be shown to users. */
                    @Override
                    public String loggerName() {
                        return SharedServer.class.getName();
                    }
                };
        synchronized (this) {
            shared = sharedServer;
            controller = createController(sharedServer, stored._2());
            broker = createBroker(sharedServer);
        }
        if (!directory.isTemporary()) {
            gate.syncTransactions(new TransactionSync(broker, segments));
        }
        gate.watchShareGroups(new ShareIsolation(broker));
        // The controller first: it holds the endpoints that the broker registers with.
        controller.startup();
        controller.controllerApisHandlerPool().resizeThreadPool(1); // it only queues events, and each idle thread polls
        if (ends.hasCrashed()) {
            forgetFormerSelf(controller);
        }
        broker.startup();
        MeterTicks.stop();
        LogFlusher.start(broker, gate);
        SegmentRoller.start(broker, controller.controller());
        SegmentRoller.count(broker, gate);
        LogCompactor started = new LogCompactor(broker, holds);
        compactor = started;
        started.start();
        losses = ends.reportLosses();
    }

    private ControllerServer createController(SharedServer sharedServer, BootstrapMetadata bootstrap) {
        return new ControllerServer(sharedServer, KafkaRaftServer.configSchema(), bootstrap) {
            @Override
            public void socketServer_$eq(SocketServer sockets) {
                super.socketServer_$eq(OwnUserAcceptor.guard(sockets, listeners.ofOwnUser()));
            }

            @Override
            public String loggerName() {
                return ControllerServer.class.getName();
            }
        };
    }

    private BrokerServer createBroker(SharedServer sharedServer) {
        return new BrokerServer(sharedServer) {
            @Override
            public void socketServer_$eq(SocketServer sockets) {
                super.socketServer_$eq(OwnUserAcceptor.guard(sockets, listeners.ofOwnUser()));
            }

            /** It acknowledges only what the disk has. A temporary log does not outlive a power failure anyway. */
            @Override
            public void dataPlaneRequestProcessor_$eq(KafkaApis apis) {
                super.dataPlaneRequestProcessor_$eq(
                        directory.isTemporary() ? apis : SyncedResponses.around(apis, this, segments));
            }

            @Override
            public String loggerName() {
                return BrokerServer.class.getName();
            }
        };
    }

    /**
     * The controller takes a broker that was killed for alive until its session has ended, and has its successor wait. It is
     * the only broker there is, and holds the lock of the directory, so nobody else can be meant.
     */
    private static void forgetFormerSelf(ControllerServer controller) throws InterruptedException {
        ControllerRequestContext context =
                new ControllerRequestContext(new RequestHeaderData(), KafkaPrincipal.ANONYMOUS, OptionalLong.empty());
        long deadline = System.nanoTime() + FORGETTING_NANOS;
        while (System.nanoTime() < deadline) {
            try {
                controller
                        .controller()
                        .unregisterBroker(context, BrokerSettings.NODE_ID)
                        .get(FORGETTING_NANOS, TimeUnit.NANOSECONDS);
                return;
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof NotControllerException)) {
                    return; // it was not registered
                }
                TimeUnit.MILLISECONDS.sleep(5); // the controller is about to take office
            } catch (TimeoutException e) {
                return;
            }
        }
    }

    /** Gives a new directory its cluster id; a directory that has one is left as it is. */
    private void format(KafkaConfig config) throws Exception {
        Path kafkaFolder = directory.kafkaFolder();
        if (Files.exists(kafkaFolder.resolve(MetaPropertiesEnsemble.META_PROPERTIES_NAME))) {
            return;
        }
        requireEmpty(kafkaFolder);
        Formatter formatter = new Formatter()
                .setNodeId(BrokerSettings.NODE_ID)
                .setClusterId(Uuid.randomUuid().toString())
                .setControllerListenerName(Listeners.CONTROLLER)
                .setMetadataLogDirectory(config.metadataLogDir())
                .addDirectory(kafkaFolder.toString())
                .setHasDynamicQuorum(false)
                .setPrintStream(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        formatter.run();
    }

    private static void requireEmpty(Path kafkaFolder) throws IOException {
        try (var files = Files.list(kafkaFolder)) {
            Optional<Path> stray = files.findFirst();
            if (stray.isPresent()) {
                throw new BrokerException(
                        DIRECTORY_DAMAGED,
                        "The data directory holds " + stray.get() + " but no "
                                + MetaPropertiesEnsemble.META_PROPERTIES_NAME
                                + " beside it, so it is not a broker's, or it is damaged. Restore that file, or give"
                                + " another directory.");
            }
        }
    }

    private BrokerException explain(Throwable failure) {
        if (DataDirectory.isNoSpace(failure) || directory.isOutOfSpace()) {
            return DataDirectory.diskFull(directory.path(), failure);
        }
        BrokerException fault = faults.failure();
        if (fault != null) {
            return fault;
        }
        Throwable root = Causes.root(failure);
        return new BrokerException(
                BROKER_FAILED,
                "The embedded broker did not start on the data directory " + directory.path() + ": "
                        + root.getMessage(),
                failure);
    }

    /** What a client gives as {@code bootstrap.servers}. */
    public String bootstrapServers() {
        return HOST + ":" + port();
    }

    /** Lets this process read and write the log without a connection. */
    public synchronized LocalLog shareLog() {
        if (broker == null || gate == null || closed) {
            throw new IllegalStateException("The broker does not run.");
        } else if (sharedLog == null) {
            sharedLog = BrokerLog.share(broker, port(), directory.kafkaFolder(), gate, segments);
        }
        return sharedLog;
    }

    SegmentSync segments() {
        return segments;
    }

    /** The port clients use. */
    public int port() {
        return listeners.port();
    }

    /** What clients on other machines give as {@code bootstrap.servers}; empty if none may come in. */
    public Optional<String> outsideServers() {
        Outside outside = options.outside();
        return outside == null ? Optional.empty() : Optional.of(outside.name() + ":" + listeners.outsidePort());
    }

    /** Whether the wanted port was taken, so that {@link #port()} is another one. */
    public boolean isOnOtherPort() {
        return options.port() != 0 && options.port() != port();
    }

    /** The id that was given to the data directory when it was new. */
    public synchronized String clusterId() {
        if (shared == null) {
            throw new IllegalStateException("The broker is not started.");
        }
        return shared.clusterId();
    }

    /** Where the log lives. */
    public Path dataDirectory() {
        return directory.path();
    }

    /** Whether the log is removed when the broker is closed. */
    public boolean isTemporary() {
        return directory.isTemporary();
    }

    /** What a damaged log has lost, found at the start: a sentence for each partition. */
    public List<String> losses() {
        return losses;
    }

    /** Why the running broker failed, if it did. */
    public Optional<BrokerException> failure() {
        return Optional.ofNullable(faults.failure());
    }

    /** Stops the broker, lets go of its data directory, and removes the directory if it is temporary. */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            if (sharedLog != null) {
                sharedLog.close();
            }
        }
        Thread stopping = Threads.startDaemon("millrace-broker-close", this::stopServers);
        boolean interrupted = !awaitEnd(stopping);
        if (stopping.isAlive()) {
            LOG.warn(
                    "The embedded broker did not stop within {} ms; its data directory is {}.",
                    CLOSE_TIMEOUT_MILLIS,
                    directory.path());
        }
        if (gate != null) {
            gate.close();
        }
        faults.stopWatching();
        listeners.close();
        directory.close();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for the thread up to the time limit, however often this thread is interrupted; false if it was. */
    private static boolean awaitEnd(Thread thread) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_TIMEOUT_MILLIS);
        boolean undisturbed = true;
        long left = CLOSE_TIMEOUT_MILLIS;
        while (left > 0 && thread.isAlive()) {
            try {
                thread.join(left);
            } catch (InterruptedException e) {
                undisturbed = false;
            }
            left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
        }
        return undisturbed;
    }

    /** The broker first: it needs the controller while it stops. */
    private void stopServers() {
        BrokerServer brokerServer;
        ControllerServer controllerServer;
        synchronized (this) {
            brokerServer = broker;
            controllerServer = controller;
        }
        LogCompactor compacting = compactor;
        if (compacting != null) {
            compacting.close();
        }
        RequestGate requests = gate;
        if (brokerServer != null && requests != null) {
            stopQuietly("broker's transactions", () -> TransactionDrain.run(brokerServer, requests));
        }
        if (brokerServer != null) {
            stopQuietly("broker's listeners", () -> Acceptors.stop(brokerServer));
            stopQuietly("broker", () -> brokerServer.shutdown(Duration.ofMillis(CLOSE_TIMEOUT_MILLIS / 2)));
            stopQuietly("broker's log", () -> DeletedLogs.close(brokerServer));
        }
        if (controllerServer != null) {
            stopQuietly("controller", controllerServer::shutdown);
        }
    }

    /** A part that fails to stop must not keep the others from it. */
    @SuppressWarnings("CatchingThrowable") // Kafka's Scala code throws checked exceptions undeclared
    private static void stopQuietly(String part, AutoCloseable stop) {
        try {
            stop.close();
        } catch (Throwable e) {
            LOG.warn("The embedded {} did not stop cleanly.", part, e);
        }
    }
}
