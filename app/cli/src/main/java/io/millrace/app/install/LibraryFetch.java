package io.millrace.app.install;

import io.millrace.base.AtomicFile;
import io.millrace.base.FolderLock;
import io.millrace.connect.OptionalLibrary;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.MalformedURLException;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.net.URLConnection;
import java.net.URLDecoder;
import java.net.UnknownHostException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/**
 * Takes libraries from a Maven repository. A file has its name only when all of it is there and is what it should be: whoever ends
 * this at any moment can call it again.
 */
final class LibraryFetch {
    private static final int CONNECT_MILLIS = 15_000;
    private static final int READ_MILLIS = 60_000;

    private final URI repository;
    private final @Nullable Login login;
    private final Path folder;

    LibraryFetch(String repository, Path folder) {
        URI given = address(repository);
        String user = given.getRawUserInfo();
        this.login = user == null ? null : new Login(given.getHost(), URLDecoder.decode(user, StandardCharsets.UTF_8));
        this.repository = user == null ? given : URI.create(given.toString().replace(user + "@", ""));
        this.folder = folder;
    }

    private static URI address(String repository) {
        try {
            URI address = URI.create(repository.endsWith("/") ? repository : repository + "/");
            address.toURL();
            return address;
        } catch (IllegalArgumentException | MalformedURLException e) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--from is not a valid URL: " + repository,
                    "Such as https://maven.example.com/central.",
                    e);
        }
    }

    /** Told to the repository only, when it asks; not to where it redirects. */
    private static final class Login extends Authenticator {
        private final String host;
        private final String userAndPassword;

        Login(String host, String userAndPassword) {
            this.host = host;
            this.userAndPassword = userAndPassword;
        }

        @Override
        protected @Nullable PasswordAuthentication getPasswordAuthentication() {
            if (!host.equalsIgnoreCase(getRequestingHost()) || getRequestorType() != RequestorType.SERVER) {
                return null;
            }
            int colon = userAndPassword.indexOf(':');
            return colon < 0
                    ? new PasswordAuthentication(userAndPassword, new char[0])
                    : new PasswordAuthentication(
                            userAndPassword.substring(0, colon),
                            userAndPassword.substring(colon + 1).toCharArray());
        }
    }

    /** Gives whether it had to be fetched. */
    boolean fetch(OptionalLibrary library) throws IOException {
        Path target = folder.resolve(library.fileName());
        if (Files.exists(target) && digest(target).equals(library.sha256())) {
            return false;
        }
        Path part = folder.resolve(library.fileName() + ".part");
        try (FolderLock lock = lock(part)) {
            if (lock == null) {
                throw new MillraceException(
                        ErrorCode.IN_USE, "Another millrace install is fetching " + library.fileName(), null, null);
            }
            try {
                FileChannel channel = lock.channel();
                channel.truncate(0);
                copy(library, Channels.newOutputStream(channel));
                channel.force(true);
                AtomicFile.rename(part, target);
            } finally {
                Files.deleteIfExists(part);
            }
        }
        return true;
    }

    private @Nullable FolderLock lock(Path part) throws IOException {
        try {
            Files.createDirectories(folder);
            return FolderLock.tryAcquire(part);
        } catch (FileSystemException e) {
            String reason = e instanceof AccessDeniedException ? "" : ": " + e.getReason();
            throw new MillraceException(
                    ErrorCode.IO,
                    "Cannot write to " + folder + reason,
                    "Run this as the user who installed Millrace (with sudo for a Debian package), or unpack Millrace into a writable folder.",
                    e);
        }
    }

    private void copy(OptionalLibrary library, OutputStream out) throws IOException {
        MessageDigest digest = DigestUtils.getSha256Digest();
        URLConnection connection = repository.resolve(library.path()).toURL().openConnection();
        connection.setConnectTimeout(CONNECT_MILLIS);
        connection.setReadTimeout(READ_MILLIS);
        if (login != null && connection instanceof HttpURLConnection http) {
            http.setAuthenticator(login);
        }
        try (InputStream in = new DigestInputStream(connection.getInputStream(), digest)) {
            if (in.transferTo(out) < library.size()) {
                throw new IOException("it ended early");
            }
        } catch (FileNotFoundException e) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    repository + " has no " + library.path(),
                    "--from must name a mirror of Maven Central.",
                    e);
        } catch (IOException e) {
            String reason = e instanceof UnknownHostException ? "its name is not known" : e.getMessage();
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    library.fileName() + " cannot be fetched from " + repository + ": " + reason,
                    "Run the command again, or name another Maven repository with --from. Completed downloads are kept.",
                    e);
        }
        String found = HexFormat.of().formatHex(digest.digest());
        if (!found.equals(library.sha256())) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    library.fileName() + " in " + repository
                            + " is not the file that Millrace was built with: its SHA-256 is " + found + ", not "
                            + library.sha256(),
                    "Nothing of it was kept. Try another repository with --from.",
                    null);
        }
    }

    private static String digest(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return DigestUtils.sha256Hex(in);
        }
    }
}
