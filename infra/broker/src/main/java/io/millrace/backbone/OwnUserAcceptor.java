package io.millrace.backbone;

import io.millrace.access.PeerUser;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Set;
import kafka.network.DataPlaneAcceptor;
import kafka.network.SocketServer;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.network.ConnectionThrottledException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts only the connections of this process's Unix user, on a listener that asks for no login. An authorizer cannot do that: it does not learn the
 * client's port of a request that the broker forwards to the controller.
 */
final class OwnUserAcceptor extends DataPlaneAcceptor {
    private static final Logger LOG = LoggerFactory.getLogger(OwnUserAcceptor.class);

    /** Kafka's clients connect again and again. */
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(10);

    private long warnedNanos = System.nanoTime() - WARNING_INTERVAL.toNanos();

    private OwnUserAcceptor(SocketServer server, Endpoint endpoint) {
        super(
                server,
                endpoint,
                server.config(),
                server.nodeId(),
                server.connectionQuotas(),
                server.time(),
                ListenerName.normalised(endpoint.listener())
                        .equals(server.config().interBrokerListenerName()),
                server.dataPlaneRequestChannel(),
                server.metrics(),
                server.credentialProvider(),
                new LogContext(),
                server.memoryPool(),
                server.apiVersionManager());
    }

    /** Replaces the acceptors of some listeners in a server that has not started. */
    static SocketServer guard(SocketServer server, Set<String> listeners) {
        server.dataPlaneAcceptors()
                .replaceAll((endpoint, open) -> listeners.contains(endpoint.listener()) ? replace(server, open) : open);
        return server;
    }

    private static DataPlaneAcceptor replace(SocketServer server, DataPlaneAcceptor open) {
        int processors = open.processors().size();
        server.config().removeReconfigurable(open);
        open.removeProcessors(processors);
        open.close();
        OwnUserAcceptor guarded = new OwnUserAcceptor(server, open.endPoint());
        server.config().addReconfigurable(guarded);
        guarded.addProcessors(processors);
        return guarded;
    }

    /** Kafka closes a connection that is throttled, and logs no error for it. */
    @Override
    public void configureAcceptedSocketChannel(SocketChannel channel) {
        PeerUser.Owner owner = PeerUser.of(
                channel.socket().getRemoteSocketAddress(), channel.socket().getLocalSocketAddress());
        if (owner == PeerUser.Owner.OTHER) { // not for a probe of the port, which has left already
            warn(channel.socket().getLocalPort());
        }
        if (owner != PeerUser.Owner.OWN) {
            connectionQuotas().dec(listenerName(), channel.socket().getInetAddress());
            throw new ConnectionThrottledException(channel.socket().getInetAddress(), 0, 0);
        }
        super.configureAcceptedSocketChannel(channel);
    }

    private void warn(int port) {
        if (System.nanoTime() - warnedNanos >= WARNING_INTERVAL.toNanos()) {
            warnedNanos = System.nanoTime();
            LOG.warn(
                    "Kafka's port {} has refused a client of another Unix user. Such a client needs a login; see 'millrace secure'.",
                    port);
        }
    }

    /** Under the name of this class, Kafka's progress messages would be shown to users. */
    @Override
    public String loggerName() {
        return DataPlaneAcceptor.class.getName();
    }
}
