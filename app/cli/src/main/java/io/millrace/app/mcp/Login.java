package io.millrace.app.mcp;

import io.millrace.base.TlsContexts;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The user as whom the tools act.
 *
 * @param caFile the certificates to trust; null for the JVM's default
 */
public record Login(
        String user, Path passwordFile, @Nullable Path caFile) {

    /** The file is read each time, so a new password needs no restart. */
    String authorization() {
        try {
            String credentials = user + ":" + Files.readString(passwordFile).strip();
            return "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "Cannot read the password file " + passwordFile,
                    "--password-file names a text file that holds the password of " + user + ".",
                    e);
        }
    }

    @Nullable
    SSLContext tls() {
        if (caFile == null) {
            return null;
        }
        try {
            return TlsContexts.create(
                    null, TlsContexts.trustCertificates(caFile).getTrustManagers());
        } catch (IOException | GeneralSecurityException e) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "Cannot read certificates from " + caFile,
                    "--ca-file names a PEM file, such as the ca.pem of 'millrace secure'.",
                    e);
        }
    }
}
