package io.millrace.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the other end of a TCP connection belongs to the Unix user of this process, as PostgreSQL's peer authentication does for its sockets.
 * Linux lists the owner of each socket in {@code /proc}. Where the system does not, every client with a loopback address counts as that user.
 *
 * <p>A lookup takes a few milliseconds, so ask once for each connection. Thread-safe.
 */
public final class PeerUser {
    private static final Path PROCESS = Path.of("/proc/self");
    private static final Path IPV4_SOCKETS = PROCESS.resolve("net/tcp");
    private static final Path IPV6_SOCKETS = PROCESS.resolve("net/tcp6");
    private static final boolean IS_LINUX = "Linux".equals(System.getProperty("os.name"));

    // Fields of a line, counted from the one after the remote address.
    private static final int UID = 4;
    private static final int INODE = 6;

    /** In place of a user id. */
    private static final String CLOSED = "";

    /** The list is not read at one moment, so a socket can be missed while others close. */
    private static final int ATTEMPTS = 3;

    private static volatile @Nullable String ownUid;
    private static volatile @Nullable Boolean listsSockets;

    private PeerUser() {}

    public enum Owner {
        OWN,
        OTHER,
        /** The client has closed its socket, or is on another machine, or the lookup has failed. */
        UNKNOWN
    }

    public static Owner of(@Nullable SocketAddress client, @Nullable SocketAddress server) {
        if (!(client instanceof InetSocketAddress from && server instanceof InetSocketAddress to)) {
            return Owner.UNKNOWN;
        }
        try {
            Optional<String> owner = IS_LINUX ? ownerOf(from, to) : Optional.empty();
            if (owner.isEmpty()) {
                return from.getAddress().isLoopbackAddress() && !listsSockets() ? Owner.OWN : Owner.UNKNOWN;
            }
            return owner.get().equals(CLOSED) ? Owner.UNKNOWN : owner.get().equals(ownUid()) ? Owner.OWN : Owner.OTHER;
        } catch (IOException e) {
            return Owner.UNKNOWN;
        }
    }

    private static Optional<String> ownerOf(InetSocketAddress from, InetSocketAddress to) throws IOException {
        Optional<String> owner = Optional.empty();
        for (int attempt = 0; attempt < ATTEMPTS && owner.isEmpty(); attempt++) {
            // A JVM reaches an IPv4 address through an IPv6 socket, and most clients are this JVM.
            owner = find(IPV6_SOCKETS, listed(from, 16) + listed(to, 16));
            if (owner.isEmpty() && from.getAddress() instanceof Inet4Address) {
                owner = find(IPV4_SOCKETS, listed(from, 4) + listed(to, 4));
            }
        }
        return owner;
    }

    /** A socket that no process holds any more has no inode, and is listed as root's. */
    private static Optional<String> find(Path sockets, String ends) throws IOException {
        if (Files.notExists(sockets)) {
            return Optional.empty();
        }
        try (var lines = Files.newBufferedReader(sockets, ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                int start = line.indexOf(ends);
                String[] fields = start < 0
                        ? null
                        : line.substring(start + ends.length()).strip().split(" +", -1);
                if (fields != null) {
                    return Optional.of(fields[INODE].equals("0") ? CLOSED : fields[UID]);
                }
            }
            return Optional.empty();
        }
    }

    /** As the kernel prints it: 32-bit words in the machine's byte order, and the port. */
    private static String listed(InetSocketAddress end, int addressBytes) {
        byte[] address = end.getAddress().getAddress();
        ByteBuffer words = ByteBuffer.allocate(addressBytes).order(ByteOrder.nativeOrder());
        if (address.length < addressBytes) {
            words.putShort(10, (short) -1); // ::ffff:a.b.c.d
        }
        words.put(addressBytes - address.length, address);
        HexFormat hex = HexFormat.of().withUpperCase();
        StringBuilder text = new StringBuilder(" ");
        while (words.hasRemaining()) {
            text.append(hex.toHexDigits(words.getInt()));
        }
        return text.append(':').append(hex.toHexDigits((short) end.getPort())).toString();
    }

    /** The last of the four ids is the one that owns new files and sockets. */
    private static String ownUid() throws IOException {
        String known = ownUid;
        if (known == null) {
            try (Stream<String> lines = Files.lines(PROCESS.resolve("status"), ISO_8859_1)) {
                String ids = lines.filter(line -> line.startsWith("Uid:"))
                        .findFirst()
                        .orElseThrow(() -> new IOException("the process has no user"))
                        .strip();
                known = ids.substring(ids.lastIndexOf('\t') + 1);
            }
            ownUid = known;
        }
        return known;
    }

    /** Some sandboxes that imitate Linux list nothing. A connection to itself shows that, and no client can influence it. */
    private static boolean listsSockets() throws IOException {
        Boolean known = listsSockets;
        if (known == null && IS_LINUX) {
            try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                    Socket client = new Socket(server.getInetAddress(), server.getLocalPort())) {
                known = ownerOf((InetSocketAddress) client.getLocalSocketAddress(), (InetSocketAddress)
                                client.getRemoteSocketAddress())
                        .isPresent();
            }
            listsSockets = known;
        }
        return known != null && known;
    }
}
