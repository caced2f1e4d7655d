package io.millrace.registry;

import io.millrace.registry.store.RegistryState;
import io.millrace.registry.store.SchemaVersion;
import io.millrace.registry.store.Subject;
import java.util.List;

/** Which version of a subject a client means: a number, or the latest. */
public record VersionNumber(int number) {
    public static final VersionNumber LATEST = new VersionNumber(-1);

    /** Reads {@code 3}, {@code latest}, or {@code -1}, which is the same. */
    public static VersionNumber of(String text) {
        if (text.equals("latest")) {
            return LATEST;
        }
        try {
            int number = Integer.parseInt(text);
            if (number > 0 || number == LATEST.number) {
                return new VersionNumber(number);
            }
        } catch (NumberFormatException e) {
            // Said below, with what is right.
        }
        throw RegistryException.invalidVersion(text);
    }

    public boolean isLatest() {
        return equals(LATEST);
    }

    /** @throws RegistryException if there is no such subject, or no such version of it */
    public SchemaVersion of(RegistryState state, Subject subject, boolean withDeleted) {
        List<SchemaVersion> offered = state.versions(subject, false);
        List<SchemaVersion> versions =
                offered.isEmpty() || !isLatest() ? state.versions(subject, withDeleted) : offered;
        if (versions.isEmpty()) {
            throw RegistryException.noSubject(subject);
        }
        if (isLatest()) {
            return versions.get(versions.size() - 1);
        }
        return versions.stream()
                .filter(version -> version.version() == number)
                .findFirst()
                .orElseThrow(() -> RegistryException.noVersion(number));
    }
}
