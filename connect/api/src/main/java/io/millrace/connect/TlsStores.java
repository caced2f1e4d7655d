package io.millrace.connect;

import io.millrace.base.TlsContexts;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The certificates of a client: those that it trusts, and its own. Null: the JVM's default.
 *
 * @param server whose certificates they are, for messages
 * @param isPem whether the trust store is PEM text instead of a Java key store
 * @param keyPassword of the key store
 * @param privateKeyPassword of the key in it
 */
public record TlsStores(
        String server,
        @Nullable String trustStore,
        @Nullable String trustPassword,
        boolean isPem,
        @Nullable String keyStore,
        @Nullable String keyPassword,
        @Nullable String privateKeyPassword) {
    /** The names of the options, which are Kafka's without {@code ssl.}. */
    public static final List<String> OPTIONS = List.of(
            "truststore.location",
            "truststore.password",
            "truststore.type",
            "keystore.location",
            "keystore.password",
            "keystore.type",
            "key.password");

    /** By the {@link #OPTIONS} behind a prefix. */
    public static TlsStores of(String server, Map<String, String> options, String prefix) {
        boolean isPem = "PEM".equalsIgnoreCase(options.get(prefix + "truststore.type"));
        for (String key : isPem ? List.of("keystore.type") : List.of("truststore.type", "keystore.type")) {
            String type = options.get(prefix + key);
            // Java reads both types, whichever is named.
            if (type != null && !type.matches("(?i)JKS|PKCS12")) {
                throw new MillraceException(
                        ErrorCode.OPTION,
                        "'ssl." + key + "' for " + server + " is '" + type + "'",
                        "It can be JKS or PKCS12, and for a trust store also PEM. 'openssl pkcs12 -export' converts a PEM key.",
                        null);
            }
        }
        String password = options.get(prefix + "keystore.password");
        return new TlsStores(
                server,
                options.get(prefix + "truststore.location"),
                options.get(prefix + "truststore.password"),
                isPem,
                options.get(prefix + "keystore.location"),
                password,
                options.getOrDefault(prefix + "key.password", password));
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
            return isPem
                    ? TlsContexts.trustCertificates(Path.of(trustStore))
                    : TlsContexts.trustStore(Path.of(trustStore), trustPassword);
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
            return TlsContexts.keyStore(Path.of(keyStore), keyPassword, privateKeyPassword);
        } catch (GeneralSecurityException | IOException e) {
            throw unusable(e);
        }
    }

    private MillraceException unusable(Exception cause) {
        return new MillraceException(
                ErrorCode.OPTION,
                "the certificates for " + server + " cannot be used: " + cause,
                "Check 'ssl.truststore.*' and 'ssl.keystore.*'. A PEM file needs 'ssl.truststore.type' = 'PEM'.",
                cause);
    }
}
