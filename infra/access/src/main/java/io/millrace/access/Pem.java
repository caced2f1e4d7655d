package io.millrace.access;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A private key and the certificates that vouch for it, as a file in the usual text form has them.
 *
 * @param chain the key's own certificate first
 */
record Pem(PrivateKey key, List<X509Certificate> chain) {
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String KEY = "PRIVATE KEY";
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\\s]+)-----END \\1-----");
    private static final int LINE = 64;

    Pem {
        chain = List.copyOf(chain);
    }

    X509Certificate certificate() {
        return chain.get(0);
    }

    static Pem read(Path file) throws IOException {
        byte[] key = null;
        List<X509Certificate> chain = new ArrayList<>();
        Matcher blocks = BLOCK.matcher(Files.readString(file, StandardCharsets.US_ASCII));
        try {
            while (blocks.find()) {
                byte[] content = Base64.getMimeDecoder().decode(blocks.group(2));
                if (blocks.group(1).equals(CERTIFICATE)) {
                    chain.add((X509Certificate) CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(content)));
                } else if (blocks.group(1).equals(KEY)) {
                    key = content;
                } else {
                    throw new IOException(file + " has a " + blocks.group(1) + "; the key is expected as " + KEY
                            + " (PKCS #8), which 'openssl pkcs8 -topk8 -nocrypt' converts other keys to");
                }
            }
            if (key == null || chain.isEmpty()) {
                throw new IOException(file + " has no " + (key == null ? KEY : CERTIFICATE));
            }
            String algorithm = chain.get(0).getPublicKey().getAlgorithm();
            return new Pem(KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(key)), chain);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(file + " cannot be understood: " + e.getMessage(), e);
        }
    }

    /** All of it, for the server alone. */
    String text() {
        return block(KEY, key.getEncoded()) + certificates();
    }

    /** What everybody may have. */
    String certificates() {
        try {
            StringBuilder text = new StringBuilder();
            for (X509Certificate certificate : chain) {
                text.append(block(CERTIFICATE, certificate.getEncoded()));
            }
            return text.toString();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("A certificate has a form in which it is written.", e);
        }
    }

    private static String block(String kind, byte[] content) {
        String text = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n";
    }
}
