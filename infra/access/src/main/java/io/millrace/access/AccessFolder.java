package io.millrace.access;

import io.millrace.base.AtomicFile;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The folder that says who may come in. Whoever may read it can be the server, so only its owner may.
 *
 * <pre>
 * users.json                names, roles, and what passwords are recognized by
 * server.pem                the server's key and certificates
 * ca.key                    the authority that vouches for the server; renewing needs it, running does not
 * ca.pem                    its certificate: what clients are to trust
 * clients/NAME.properties   what Kafka's tools need to come in as this user, with the password
 * </pre>
 */
public final class AccessFolder {
    static final String USERS = "users.json";
    static final String SERVER = "server.pem";

    private static final String AUTHORITY = "ca.key";
    private static final String TRUSTED = "ca.pem";
    private static final String CLIENTS = "clients";

    /** Without those that are taken for others; 24 of them are guessed by nobody. */
    private static final String LETTERS = "abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";

    private static final int PASSWORD_LENGTH = 24;

    private final Path folder;

    public AccessFolder(Path folder) {
        this.folder = folder;
    }

    /** Where it is for a project, unless somebody says otherwise. */
    public static Path of(Path project) {
        return project.resolve(".millrace").resolve("secure");
    }

    public Path path() {
        return folder;
    }

    /** Whether there is all that a server needs. */
    public boolean isComplete() {
        return hasUserFile() && Files.exists(folder.resolve(SERVER));
    }

    /** Whether users have been created, even if all were removed since. */
    public boolean hasUserFile() {
        return Files.exists(folder.resolve(USERS));
    }

    /** The certificate of the authority, for clients. */
    public Path trusted() {
        return folder.resolve(TRUSTED);
    }

    /**
     * Gives the server a new certificate, by the authority that is there or a new one.
     *
     * @param names by which clients reach it, beside those that the certificate had before
     * @return false if the certificate is of somebody else, and stays as it is
     */
    public boolean certify(Collection<String> names, Instant now) throws IOException {
        TreeSet<String> all = new TreeSet<>(names);
        Pem authority = authority(now);
        if (Files.exists(folder.resolve(SERVER))) {
            X509Certificate before = Pem.read(folder.resolve(SERVER)).certificate();
            if (!before.getIssuerX500Principal().equals(authority.certificate().getSubjectX500Principal())) {
                return false;
            }
            all.addAll(names(before));
        }
        write(SERVER, Certificates.server(authority, all, now).text());
        return true;
    }

    private Pem authority(Instant now) throws IOException {
        Path file = folder.resolve(AUTHORITY);
        if (Files.exists(file)) {
            return Pem.read(file);
        }
        Pem made = Certificates.authority("Millrace's own authority", now);
        write(AUTHORITY, made.text());
        write(TRUSTED, made.certificates());
        return made;
    }

    private static List<String> names(X509Certificate certificate) throws IOException {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream().map(name -> String.valueOf(name.get(1))).toList();
        } catch (CertificateParsingException e) {
            throw new IOException(e);
        }
    }

    /** Everybody, by name. */
    public Map<String, User> users() throws IOException {
        Path file = folder.resolve(USERS);
        return Files.exists(file) ? Users.read(file) : new TreeMap<>();
    }

    /** Adds a user, or gives one a new password, which is not kept anywhere but in the client's file. */
    public String addUser(String name, Role role, String brokers) throws IOException {
        if (!User.canBe(name)) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "'" + name + "' is not a valid user name",
                    "Names have letters, digits and . _ @ -, and begin with a letter or a digit.",
                    null);
        }
        String password = randomPassword();
        Map<String, User> users = users();
        users.put(name, new User(name, role, StoredPassword.of(password)));
        write(USERS, new String(Users.written(users.values()), StandardCharsets.UTF_8));
        String trusted = Files.exists(trusted()) ? Files.readString(trusted()) : "";
        write(CLIENTS + "/" + name + ".properties", ClientFile.text(name, password, brokers, trusted));
        return password;
    }

    /** Gives a user another role; the password stays. */
    public void changeRole(String name, Role role) throws IOException {
        Map<String, User> users = users();
        users.put(name, new User(name, role, require(name).password()));
        write(USERS, new String(Users.written(users.values()), StandardCharsets.UTF_8));
    }

    public Path userFile() {
        return folder.resolve(USERS);
    }

    /**
     * Takes the users of another machine.
     *
     * @param json the content of its {@link #userFile}
     * @param keepsOwn whether those that are here stay as they are
     */
    public void restoreUsers(String json, boolean keepsOwn) throws IOException {
        Map<String, User> users = Users.parse(json.getBytes(StandardCharsets.UTF_8));
        if (keepsOwn) {
            users.putAll(users());
        }
        write(USERS, new String(Users.written(users.values()), StandardCharsets.UTF_8));
    }

    /** Lets a user in no more. */
    public void removeUser(String name) throws IOException {
        require(name);
        Map<String, User> users = users();
        users.remove(name);
        write(USERS, new String(Users.written(users.values()), StandardCharsets.UTF_8));
        Files.deleteIfExists(clientFile(name));
    }

    /** What a client needs to come in as this user; it is there until somebody moves it to the client. */
    public Path clientFile(String name) {
        return folder.resolve(CLIENTS).resolve(name + ".properties");
    }

    /** @throws MillraceException if there is none of this name */
    public User require(String name) throws IOException {
        Map<String, User> users = users();
        User user = users.get(name);
        if (user == null) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    "There is no user " + name + "." + NearestName.sentence(name, users.keySet()),
                    "There are: " + String.join(", ", users.keySet()) + ".",
                    null);
        }
        return user;
    }

    private static String randomPassword() {
        SecureRandom random = new SecureRandom();
        StringBuilder password = new StringBuilder();
        for (int i = 0; i < PASSWORD_LENGTH; i++) {
            password.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return password.toString();
    }

    /** As a whole or not at all, and for the owner's eyes from the first byte on. */
    private void write(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        AtomicFile.createOwnerOnlyDirectories(file.getParent());
        AtomicFile.writeOwnerOnly(file, text);
    }
}
