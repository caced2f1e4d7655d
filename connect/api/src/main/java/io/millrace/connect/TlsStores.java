package io.millrace.connect;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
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
    private static final String PEM = "-----BEGIN";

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
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    keys == null ? null : keys.getKeyManagers(), trust == null ? null : trust.getTrustManagers(), null);
            return context;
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
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(isPem(trustStore) ? certificates(trustStore) : load(trustStore, trustPassword));
            return trust;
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
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(load(keyStore, keyPassword), keyPassword == null ? null : keyPassword.toCharArray());
            return keys;
        } catch (GeneralSecurityException | IOException e) {
            throw unusable(e);
        }
    }

    private static KeyStore load(String file, @Nullable String password) throws GeneralSecurityException, IOException {
        return KeyStore.getInstance(new File(file), password == null ? null : password.toCharArray());
    }

    private static boolean isPem(String file) throws IOException {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            return new String(in.readNBytes(PEM.length()), StandardCharsets.US_ASCII).equals(PEM);
        }
    }

    private static KeyStore certificates(String file) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = new BufferedInputStream(Files.newInputStream(Path.of(file)))) {
            for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry(Integer.toString(store.size()), one);
            }
        }
        return store;
    }

    private MillraceException unusable(Exception cause) {
        return new MillraceException(
                ErrorCode.OPTION,
                "the certificates for " + server + " cannot be used: " + cause,
                "Check 'ssl.truststore.*' and 'ssl.keystore.*'.",
                cause);
    }
}
