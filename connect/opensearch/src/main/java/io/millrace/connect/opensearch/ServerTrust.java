package io.millrace.connect.opensearch;

import io.millrace.base.TlsContexts;
import io.millrace.connect.TableOptions;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Locale;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.jspecify.annotations.Nullable;

/**
 * Which servers are believed to be who they say they are, with https.
 *
 * @param isAny all, which protects from listeners only
 * @param fingerprint SHA-256 of the certificate that the server's own is signed with; null: those that Java trusts
 */
record ServerTrust(boolean isAny, @Nullable String fingerprint) {
    private static final ConfigOption<Boolean> ANY = ConfigOptions.key("allow-insecure")
            .booleanType()
            .defaultValue(false)
            .withFallbackKeys("connection.skip-verify-ssl");
    private static final ConfigOption<String> FINGERPRINT =
            ConfigOptions.key("ssl.certificate-fingerprint").stringType().noDefaultValue();

    static ServerTrust read(TableOptions options) {
        String fingerprint = options.find(FINGERPRINT)
                .map(text -> text.replace(":", "").trim().toLowerCase(Locale.ROOT))
                .orElse(null);
        if (fingerprint != null && !fingerprint.matches("[0-9a-f]{64}")) {
            throw options.wrong(
                    "'ssl.certificate-fingerprint' is not a valid SHA-256 digest",
                    "It must have 64 hexadecimal digits.");
        }
        return new ServerTrust(options.get(ANY), fingerprint);
    }

    /** For connections; null: as Java does it. */
    @Nullable
    SSLContext context() {
        if (!isAny && fingerprint == null) {
            return null;
        }
        try {
            return TlsContexts.create(null, new TrustManager[] {new Manager(isAny ? null : fingerprint)});
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** An extended one, since Java compares names of hosts for the others. */
    private static final class Manager extends X509ExtendedTrustManager {
        private final @Nullable String fingerprint;

        Manager(@Nullable String fingerprint) {
            this.fingerprint = fingerprint;
        }

        /** The server's own certificate comes first, each is signed with the next one. */
        private void check(X509Certificate[] chain) throws CertificateException {
            if (fingerprint == null) {
                return;
            }
            try {

                for (int i = 0; i < chain.length; i++) {
                    chain[i].checkValidity();
                    if (i > 0) {
                        chain[i - 1].verify(chain[i].getPublicKey());
                    }
                    if (DigestUtils.sha256Hex(chain[i].getEncoded()).equals(fingerprint)) {
                        return;
                    }
                }
            } catch (CertificateException e) {
                throw e;
            } catch (GeneralSecurityException e) {
                throw new CertificateException(e);
            }
            throw new CertificateException("no certificate of the server has the fingerprint of the table");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("nobody connects to this one");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            throw new CertificateException("nobody connects to this one");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            throw new CertificateException("nobody connects to this one");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
