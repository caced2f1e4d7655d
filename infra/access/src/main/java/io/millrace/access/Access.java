package io.millrace.access;

import io.millrace.base.TlsContexts;
import io.millrace.base.privileges.Privileges;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

/** Who may come in, and the certificate by which the server is known: what all doors of a process share. */
public final class Access {
    /** By folder. Parts of Kafka are made by Kafka, which can hand them no more than a text. */
    private static final Map<Path, Access> OPEN = new ConcurrentHashMap<>();

    private final Path folder;
    private final Users users;
    private final Sessions sessions;
    private final ServerKeys keys;
    private final SSLContext tls;
    private final LocalToken localToken = new LocalToken();
    private volatile boolean guardsBroker;
    private volatile Supplier<Set<String>> withheldTopics = Set::of;
    private volatile Supplier<Privileges> privileges = () -> Privileges.CLOSED;

    private Access(Path folder) throws IOException, GeneralSecurityException {
        this.folder = folder;
        this.users = new Users(folder.resolve(AccessFolder.USERS));
        this.sessions = new Sessions(users);
        this.keys = new ServerKeys(folder.resolve(AccessFolder.SERVER));
        this.tls = TlsContexts.create(new KeyManager[] {keys}, null);
    }

    /**
     * What {@code millrace secure} has written to a folder; the same for everybody who asks.
     *
     * @throws MillraceException if it cannot be read
     */
    public static Access open(Path folder) {
        return OPEN.computeIfAbsent(folder.toAbsolutePath().normalize(), path -> {
            try {
                return new Access(path);
            } catch (IOException | GeneralSecurityException e) {
                throw new MillraceException(
                        ErrorCode.IO,
                        "Users and certificate cannot be read from " + path + ": " + e.getMessage(),
                        "'millrace secure' creates a new set.",
                        e);
            }
        });
    }

    public Path folder() {
        return folder;
    }

    public Users users() {
        return users;
    }

    /** Records that a broker in this process authorizes these users, and returns them. */
    public Users usersOfBroker() {
        guardsBroker = true;
        return users;
    }

    /** Whether the broker's principals are these users; otherwise its ACLs were written for somebody else's. */
    public boolean guardsBroker() {
        return guardsBroker;
    }

    /** Names the topics of tables with row policies. The broker cannot filter them, so it gives them to operators only. */
    public void withholdTopics(Supplier<Set<String>> topics) {
        withheldTopics = topics;
    }

    public Set<String> withheldTopics() {
        return withheldTopics.get();
    }

    /** Has the broker give topics the privileges of their relations. */
    public void enforce(Supplier<Privileges> inForce) {
        privileges = inForce;
    }

    public Privileges privileges() {
        return privileges.get();
    }

    public LocalToken localToken() {
        return localToken;
    }

    public Sessions sessions() {
        return sessions;
    }

    /** Makes the server's side of encrypted connections, each with the certificate of its time. */
    public SSLContext tls() {
        return tls;
    }

    /** Until when clients take the certificate. */
    public Instant certifiedUntil() {
        return keys.certificate().getNotAfter().toInstant();
    }
}
