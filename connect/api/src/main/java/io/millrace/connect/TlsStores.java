package io.millrace.connect;

import io.millrace.base.TlsContexts;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Files with certificates: whom we trust, and who we are. Null: as Java has it. They are key stores of Java; whom we trust can also be
 * certificates as text (PEM), as most servers hand them out.
 *
 * @param server whose certificates they are, for messages
 */
public record TlsStores(
        String server,
        @Nullable String trustStore,
        @Nullable String trustPassword,
        @Nullable String keyStore,
        @Nullable String keyPassword) {

    /** By {@code truststore.location}, {@code truststore.password} and the same of {@code keystore}, behind a prefix. */
    public static TlsStores of(String server, Map<String, String> options, String prefix) {
        return new TlsStores(
                server,
                options.get(prefix + "truststore.location"),
                options.get(prefix + "truststore.password"),
                options.get(prefix + "keystore.location"),
                options.get(prefix + "keystore.password"));
    }

    /** Null if there is nothing to add to what Java has. */
    public @Nullable SSLContext context() {
        TrustManagerFactory trust = trustManagers();
        KeyManagerFactory keys = keyManagers();
        if (trust == null && keys == null) {
            return null;
        }
        try {
            return TlsContexts.create(
                    keys == null ? null : keys.getKeyManagers(), trust == null ? null : trust.getTrustManagers());
        } catch (GeneralSecurityException e) {
            throw unusable(e);
        }
    }

    /** Whom we trust; null: whom Java trusts. */
    public @Nullable TrustManagerFactory trustManagers() {
        if (trustStore == null) {
            return null;
        }
        try {
            return TlsContexts.trustStore(Path.of(trustStore), trustPassword);
        } catch (GeneralSecurityException | IOException e) {
            throw unusable(e);
        }
    }

    /** Who we are; null: nobody asks. */
    public @Nullable KeyManagerFactory keyManagers() {
        if (keyStore == null) {
            return null;
        }
        try {
            return TlsContexts.keyStore(Path.of(keyStore), keyPassword);
        } catch (GeneralSecurityException | IOException e) {
            throw unusable(e);
        }
    }

    private MillraceException unusable(Exception cause) {
        return new MillraceException(
                ErrorCode.OPTION,
                "the certificates for " + server + " cannot be used: " + cause,
                "Check 'ssl.truststore.*' and 'ssl.keystore.*'.",
                cause);
    }
}
