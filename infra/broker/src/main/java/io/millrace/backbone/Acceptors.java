package io.millrace.backbone;

import kafka.network.Acceptor;
import kafka.network.SocketServer;
import kafka.server.BrokerServer;

/**
 * Stops the threads that accept connections before those that serve them. Kafka stops both at once, so it can hand a connection to a
 * thread that has ended. That socket stays open, and its client waits for its own timeout.
 */
final class Acceptors {
    private Acceptors() {}

    static void stop(BrokerServer broker) throws InterruptedException {
        SocketServer sockets = broker.socketServer();
        if (sockets == null) {
            return; // it has not started that far
        }
        for (Acceptor acceptor : sockets.dataPlaneAcceptors().values()) {
            acceptor.shouldRun().set(false);
            acceptor.wakeup();
            acceptor.thread().join(1000);
        }
    }
}
