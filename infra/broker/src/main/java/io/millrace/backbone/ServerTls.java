package io.millrace.backbone;

import io.millrace.access.Access;
import java.security.KeyStore;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;

/** Encrypts connections with the certificate that all doors have, renewed or not. Kafka makes it by its name. */
public final class ServerTls implements SslEngineFactory {
    private @Nullable Access access;

    @Override
    public void configure(Map<String, ?> settings) {
        access = OutsideSettings.access(settings);
    }

    @Override
    public SSLEngine createServerSslEngine(String peerHost, int peerPort) {
        if (access == null) {
            throw new IllegalStateException("Kafka configures what it makes.");
        }
        SSLEngine engine = access.tls().createSSLEngine(peerHost, peerPort);
        engine.setUseClientMode(false);
        return engine;
    }

    @Override
    public SSLEngine createClientSslEngine(String peerHost, int peerPort, String endpointIdentification) {
        throw new UnsupportedOperationException("The broker is nobody's client.");
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> settings) {
        return false;
    }

    @Override
    public Set<String> reconfigurableConfigs() {
        return Set.of();
    }

    @Override
    public @Nullable KeyStore keystore() {
        return null;
    }

    @Override
    public @Nullable KeyStore truststore() {
        return null;
    }

    @Override
    public void close() {}
}
