package io.millrace.connect.cdc;

import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import javax.net.SocketFactory;

/**
 * Makes the socket of a {@link WalReader}. The driver's only read that returns on a quiet connection, and never within a message, waits for a
 * millisecond. With this socket it waits for a second, so nothing has to poll. The driver creates this class by its name.
 */
public final class WalSockets extends SocketFactory {
    private static final int DRIVERS_WAIT_MILLIS = 1;
    private static final int WAIT_MILLIS = 1_000;

    @Override
    public Socket createSocket() {
        return new Socket() {
            @Override
            public synchronized void setSoTimeout(int millis) throws SocketException {
                super.setSoTimeout(millis == DRIVERS_WAIT_MILLIS ? WAIT_MILLIS : millis);
            }
        };
    }

    @Override
    public Socket createSocket(String host, int port) {
        throw connectsItself();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
        throw connectsItself();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
        throw connectsItself();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
        throw connectsItself();
    }

    private static UnsupportedOperationException connectsItself() {
        return new UnsupportedOperationException("the driver connects its sockets itself");
    }
}
