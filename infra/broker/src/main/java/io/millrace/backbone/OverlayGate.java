package io.millrace.backbone;

import io.millrace.kafka.LocalLog;
import io.millrace.kafka.LogOverlay;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/** Tells a broker's {@link LogOverlay} of requests. The authorizer calls it, as the only plug-in that Kafka asks before it handles them. */
final class OverlayGate implements AutoCloseable {
    /** By Kafka's log directory. Kafka creates the authorizer by its name, so it cannot be given a reference. */
    private static final Map<Path, OverlayGate> OPEN = new ConcurrentHashMap<>();

    private final Path kafkaFolder;
    private final boolean needsOverlay;
    private volatile @Nullable LogOverlay overlay;

    private OverlayGate(Path kafkaFolder, boolean needsOverlay) {
        this.kafkaFolder = kafkaFolder;
        this.needsOverlay = needsOverlay;
    }

    /** Call it before the broker starts. */
    static OverlayGate open(Path kafkaFolder) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(kafkaFolder, LocalLog.OVERLAY_FILE_PREFIX + "*")) {
            OverlayGate gate = new OverlayGate(kafkaFolder, files.iterator().hasNext());
            OPEN.put(kafkaFolder, gate);
            return gate;
        }
    }

    void attach(LogOverlay newOverlay) {
        overlay = newOverlay;
    }

    /** @param allowed the actions of the request that the client may do */
    static void pass(Path kafkaFolder, AuthorizableRequestContext request, List<Action> allowed) {
        OverlayGate gate = OPEN.get(kafkaFolder);
        if (gate == null) {
            return;
        }
        ApiKeys api = ApiKeys.forId(request.requestType());
        for (Action action : allowed) {
            ResourceType type = action.resourcePattern().resourceType();
            if (type == (api == ApiKeys.INIT_PRODUCER_ID ? ResourceType.TRANSACTIONAL_ID : ResourceType.TOPIC)) {
                gate.pass(api, action.resourcePattern().name(), String.valueOf(request.clientId()));
            }
        }
    }

    private void pass(ApiKeys api, String name, String clientId) {
        LogOverlay attached = overlay;
        if (attached == null) {
            if (needsOverlay
                    && (api == ApiKeys.PRODUCE || api == ApiKeys.LIST_OFFSETS || api == ApiKeys.DELETE_RECORDS)) {
                throw new KafkaStorageException("The commit log in " + kafkaFolder + " has not been recovered yet.");
            }
            return;
        }
        switch (api) {
            case PRODUCE -> attached.beforeProduce(name, clientId);
            case FETCH -> attached.beforeFetch(name, clientId);
            case LIST_OFFSETS, DELETE_RECORDS -> attached.beforeOffsets(name);
            case INIT_PRODUCER_ID -> attached.beforeFencing(name);
            default -> {}
        }
    }

    @Override
    public void close() {
        OPEN.remove(kafkaFolder, this);
    }
}
