package io.millrace.base;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Creates TLS contexts, for clients and servers, from trust stores, key stores and PEM certificates. */
public final class TlsContexts {

    private TlsContexts() {}

    /**
     * A context with the given identity and trust.
     *
     * @param keys the certificates that this side presents; null for none
     * @param trust the certificates that this side accepts; null for the JVM's default
     */
    public static SSLContext create(KeyManager @Nullable [] keys, TrustManager @Nullable [] trust)
            throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, trust, null);
        return context;
    }

    /** Trusts the certificates in a Java key store (PKCS #12, JKS). */
    public static TrustManagerFactory trustStore(Path file, @Nullable String password)
            throws GeneralSecurityException, IOException {
        return trust(load(file, password));
    }

    /** Trusts the X.509 certificates in a file, in PEM or DER encoding. */
    public static TrustManagerFactory trustCertificates(Path file) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (Certificate certificate : CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(Files.readAllBytes(file)))) {
            store.setCertificateEntry(Integer.toString(store.size()), certificate);
        }
        return trust(store);
    }

    /** Presents the keys in a Java key store (PKCS #12, JKS). The store and its keys have the same password. */
    public static KeyManagerFactory keyStore(Path file, @Nullable String password)
            throws GeneralSecurityException, IOException {
        return keyStore(file, password, password);
    }

    /** The same for keys with a password of their own. */
    public static KeyManagerFactory keyStore(Path file, @Nullable String password, @Nullable String keyPassword)
            throws GeneralSecurityException, IOException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(load(file, password), characters(keyPassword));
        return keys;
    }

    private static KeyStore load(Path file, @Nullable String password) throws GeneralSecurityException, IOException {
        if (!Files.isRegularFile(file)) {
            throw new NoSuchFileException(file.toString()); // KeyStore would throw an unchecked exception
        }
        return KeyStore.getInstance(file.toFile(), characters(password));
    }

    private static TrustManagerFactory trust(KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        return trust;
    }

    private static char @Nullable [] characters(@Nullable String password) {
        return password == null ? null : password.toCharArray();
    }
}
