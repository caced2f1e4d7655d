package io.millrace.access;

import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.base.WorkFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.UUID;

/**
 * A PKCS #12 file with a key that only this process has. It closes a library's port that cannot be turned off: the port demands this certificate of its
 * clients.
 */
public record ThrowawayKeyStore(Path file, String password) implements AutoCloseable {
    public static ThrowawayKeyStore create() {
        Path file = WorkFolder.get().resolve(UUID.randomUUID() + ".p12");
        String password = UUID.randomUUID().toString();
        Pem own = Certificates.authority("Millrace", Instant.now());
        try {
            AtomicFile.writeOwnerOnly(file, out -> {
                try {
                    KeyStore store = KeyStore.getInstance("PKCS12");
                    store.load(null, null);
                    store.setKeyEntry("own", own.key(), password.toCharArray(), new Certificate[] {own.certificate()});
                    store.store(out, password.toCharArray());
                } catch (GeneralSecurityException e) {
                    throw new IllegalStateException("Every JDK has PKCS #12.", e);
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ThrowawayKeyStore(file, password);
    }

    @Override
    public void close() {
        FileTrees.deleteQuietly(file);
    }
}
