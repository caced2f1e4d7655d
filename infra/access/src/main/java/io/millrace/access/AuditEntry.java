package io.millrace.access;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Who has changed what.
 *
 * @param user a login, or for files and commands a user of the system; null where nobody has to log in
 * @param address the machine that a request came from; null for files and commands
 * @param via {@code http}, {@code sql}, {@code kafka}, {@code file}, {@code command}, or {@code project} for what a change of privileges has amounted to
 * @param action in the words of that way in, such as {@code DELETE}
 * @param target what it was done to
 * @param allowed false if the login was refused, or the user's role did not suffice
 */
public record AuditEntry(
        @Nullable String user,
        @Nullable String address,
        String via,
        String action,
        String target,
        boolean allowed,
        @Nullable String detail) {

    /** What the user of this process has done on the command line. */
    public static AuditEntry ofCommand(String action, String target, @Nullable String detail) {
        String user = System.getProperty("user.name");
        String caller = System.getenv("SUDO_USER");
        return new AuditEntry(
                caller == null ? user : caller + " as " + user, null, "command", action, target, true, detail);
    }

    static AuditEntry ofRefusedLogin(@Nullable String user, @Nullable String address, String via, String reason) {
        return new AuditEntry(user, address, via, "login", "server", false, reason);
    }

    /**
     * A file takes effect. It may hold passwords, so only its hash is told.
     *
     * @param content null if it was removed
     */
    public static AuditEntry ofFile(Path file, @Nullable ByteBuffer content) {
        String name = String.valueOf(file.getFileName());
        return content == null
                ? new AuditEntry(null, null, "file", "remove", name, true, null)
                : new AuditEntry(
                        owner(file), null, "file", "load", name, true, "sha256:" + Users.hash(content.duplicate()));
    }

    private static @Nullable String owner(Path file) {
        try {
            return Files.getOwner(file).getName();
        } catch (IOException | UnsupportedOperationException e) {
            return null;
        }
    }
}
