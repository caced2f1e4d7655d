package io.millrace.sql.wire;

import io.millrace.access.Access;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** The socket of a client, as messages: a letter, a length that counts itself, and a body. For one thread. */
final class Wire {
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int MAX_MESSAGE_BYTES = 4 << 20;

    /** Arrow's driver sends the data of a COPY in pieces of 16 MB. */
    private static final int MAX_COPY_DATA_BYTES = 32 << 20;

    /** The first byte of TLS. No first message of the protocol is long enough to begin with it. */
    private static final int TLS_HANDSHAKE = 0x16;

    private static final String PROTOCOL = "postgresql";

    private Socket socket;
    private DataInputStream in;
    private ByteBuffer out = ByteBuffer.allocate(BUFFER_BYTES);
    private int begun = -1;
    private ClientEncoding encoding = ClientEncoding.UTF8;

    /** Reads no byte ahead at first: what was sent before TLS began must never count as sent within it. */
    Wire(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
    }

    /** Looks at the first byte of a connection, and begins TLS at once if the client has. */
    void acceptDirectTls(@Nullable Access access) throws IOException {
        InputStream first = new ByteArrayInputStream(new byte[] {in.readByte()});
        boolean isHandshake = first.read() == TLS_HANDSHAKE;
        first.reset();
        if (!isHandshake || access == null) {
            in = new DataInputStream(new SequenceInputStream(first, socket.getInputStream()));
            return;
        }
        SSLSocket encrypted = (SSLSocket) access.tls().getSocketFactory().createSocket(socket, first, true);
        socket = encrypted;
        SSLParameters parameters = encrypted.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {PROTOCOL});
        encrypted.setSSLParameters(parameters);
        encrypted.startHandshake();
        if (!PROTOCOL.equals(encrypted.getApplicationProtocol())) {
            throw new SqlFailure(
                    SqlState.PROTOCOL, "a connection that begins with TLS has to ask for the protocol " + PROTOCOL);
        }
        in = new DataInputStream(socket.getInputStream());
    }

    /** The one that the server has shown; null without TLS. */
    @Nullable
    X509Certificate certificate() {
        return socket instanceof SSLSocket encrypted
                ? (X509Certificate) encrypted.getSession().getLocalCertificates()[0]
                : null;
    }

    void encrypt(Access access) throws IOException {
        socket = access.tls().getSocketFactory().createSocket(socket, null, true);
        in = new DataInputStream(socket.getInputStream());
    }

    boolean isEncrypted() {
        return socket instanceof SSLSocket;
    }

    ClientEncoding encoding() {
        return encoding;
    }

    void encodeIn(Charset charset) {
        encoding = new ClientEncoding(charset);
    }

    void readAhead() {
        in = new DataInputStream(new BufferedInputStream(in));
    }

    /** @param millis 0 for ever */
    void waitAtMost(long millis) throws IOException {
        socket.setSoTimeout((int) Math.min(millis, Integer.MAX_VALUE));
    }

    Message read(int maxBytes) throws IOException {
        return readBody((char) in.readUnsignedByte(), maxBytes);
    }

    /** A message of a client that has logged in. */
    Message readRequest() throws IOException {
        char type = (char) in.readUnsignedByte();
        return readBody(type, type == 'd' ? MAX_COPY_DATA_BYTES : MAX_MESSAGE_BYTES);
    }

    /** The first messages of a connection have no letter. */
    Message readBody(char type, int maxBytes) throws IOException {
        int length = in.readInt() - 4;
        if (length < 0 || length > maxBytes) {
            throw new SqlFailure(
                    SqlState.PROTOCOL, "a message has " + length + " bytes, and " + maxBytes + " is the most");
        }
        byte[] body = in.readNBytes(length);
        if (body.length < length) {
            throw new EOFException();
        }
        return new Message(type, ByteBuffer.wrap(body), encoding);
    }

    /** Fails if the client has hung up, behind whatever it has sent. */
    void requireClient() throws IOException {
        int before = socket.getSoTimeout();
        socket.setSoTimeout(1);
        in.mark(BUFFER_BYTES + 1);
        try {
            in.readFully(new byte[BUFFER_BYTES]);
        } catch (SocketTimeoutException e) {
            // It is there, and silent.
        }
        in.reset();
        socket.setSoTimeout(before);
    }

    /** Drops a message that was begun and never ended. */
    Wire begin(char type) {
        out.position(begun < 0 ? out.position() : begun);
        begun = out.position();
        return int8(type).int32(0);
    }

    Wire int8(int value) {
        room(1).put((byte) value);
        return this;
    }

    Wire int16(int value) {
        room(2).putShort((short) value);
        return this;
    }

    Wire int32(int value) {
        room(4).putInt(value);
        return this;
    }

    Wire bytes(byte[] value) {
        room(value.length).put(value);
        return this;
    }

    Wire text(String value) {
        return bytes(value.getBytes(encoding.charset()));
    }

    /** With a zero byte at its end, and nowhere else. */
    Wire string(String value) {
        return text(value.replace('\0', ' ')).int8(0);
    }

    private ByteBuffer room(int bytes) {
        if (out.remaining() < bytes) {
            out = ByteBuffer.allocate(2 * out.capacity() + bytes).put(out.flip());
        }
        return out;
    }

    void end() throws IOException {
        out.putInt(begun + 1, out.position() - begun - 1);
        begun = -1;
        if (out.position() >= BUFFER_BYTES) {
            flush();
        }
    }

    void error(String severity, SqlFailure failure) throws IOException {
        begin('E')
                .string("S" + severity)
                .string("V" + severity)
                .string("C" + failure.state().code())
                .string("M" + failure.getMessage());
        if (failure.hint() != null) {
            string("H" + failure.hint());
        }
        if (failure.constraint() != null) {
            string("n" + failure.constraint());
        }
        if (failure.offset() >= 0) {
            string("P" + (failure.offset() + 1));
        }
        if (failure.state() == SqlState.STALE_STATEMENT) {
            string("RRevalidateCachedQuery"); // by this name drivers know that they can prepare it again themselves
        }
        int8(0).end();
    }

    /** A NoticeResponse. */
    void warning(String message) throws IOException {
        begin('N')
                .string("SWARNING")
                .string("VWARNING")
                .string("C01000")
                .string("M" + message)
                .int8(0)
                .end();
    }

    void flush() throws IOException {
        socket.getOutputStream().write(out.array(), 0, out.position());
        out = out.capacity() > 8 * BUFFER_BYTES ? ByteBuffer.allocate(BUFFER_BYTES) : out.clear();
    }
}
