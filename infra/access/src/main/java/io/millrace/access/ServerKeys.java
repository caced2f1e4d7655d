package io.millrace.access;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/** Gives each new connection the certificate that the server's file has by then, so that it is renewed without a restart. */
final class ServerKeys extends X509ExtendedKeyManager {
    private final FileValue<Pem> file;
    /** By alias, under which a connection asks for the key and then for the certificate: they belong together. */
    private final Map<String, Pem> given = new ConcurrentHashMap<>();

    ServerKeys(Path file) throws IOException {
        this.file = new FileValue<>(file, Pem::read);
    }

    X509Certificate certificate() {
        return file.get().certificate();
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        Pem now = file.get();
        if (!keyType.startsWith(now.key().getAlgorithm())) {
            return null;
        }
        String alias = now.certificate().getSerialNumber().toString(Character.MAX_RADIX);
        given.put(alias, now);
        return alias;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return chooseEngineServerAlias(keyType, issuers, null);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        Pem pem = given.get(alias);
        return pem == null ? null : pem.chain().toArray(new X509Certificate[0]);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        Pem pem = given.get(alias);
        return pem == null ? null : pem.key();
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        String alias = chooseEngineServerAlias(keyType, issuers, null);
        return alias == null ? null : new String[] {alias};
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return null; // it is a server
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return null;
    }
}
