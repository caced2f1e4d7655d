package io.millrace.backbone;

import java.security.Provider;
import java.security.Security;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import javax.security.sasl.SaslServerFactory;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer.ScramSaslServerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's SCRAM server, with its refusals in the audit log. Kafka does not tell a callback handler whether a proof was right, so this
 * class is registered with the JDK ahead of Kafka's own. It leaves servers with other handlers than {@link LoginCallbacks} alone.
 */
final class AuditedScram implements SaslServer {
    private static final String MECHANISM = "SCRAM-SHA-512";

    private final LoginCallbacks logins;
    private final SaslServer scram;
    private String name = "";

    private AuditedScram(String protocol, String host, Map<String, ?> settings, LoginCallbacks logins)
            throws SaslException {
        this.logins = logins;
        this.scram = new ScramSaslServerFactory().createSaslServer(MECHANISM, protocol, host, settings, callbacks -> {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback asked) {
                    name = asked.getDefaultName();
                }
            }
            logins.handle(callbacks);
        });
    }

    /** Has no effect the second time. */
    static void install() {
        Security.insertProviderAt(new Registration(), 1);
    }

    @Override
    public byte[] evaluateResponse(byte[] response) throws SaslException {
        try {
            return scram.evaluateResponse(response);
        } catch (SaslException | SaslAuthenticationException e) {
            logins.recordRefusal(name);
            throw e;
        }
    }

    @Override
    public String getMechanismName() {
        return scram.getMechanismName();
    }

    @Override
    public boolean isComplete() {
        return scram.isComplete();
    }

    @Override
    public String getAuthorizationID() {
        return scram.getAuthorizationID();
    }

    @Override
    public byte[] unwrap(byte[] incoming, int offset, int length) throws SaslException {
        return scram.unwrap(incoming, offset, length);
    }

    @Override
    public byte[] wrap(byte[] outgoing, int offset, int length) throws SaslException {
        return scram.wrap(outgoing, offset, length);
    }

    @Override
    public Object getNegotiatedProperty(String property) {
        return scram.getNegotiatedProperty(property);
    }

    @Override
    public void dispose() throws SaslException {
        scram.dispose();
    }

    private static final class Factory implements SaslServerFactory {
        @Override
        public @Nullable SaslServer createSaslServer(
                String mechanism, String protocol, String host, Map<String, ?> settings, CallbackHandler handler)
                throws SaslException {
            return handler instanceof LoginCallbacks logins ? new AuditedScram(protocol, host, settings, logins) : null;
        }

        @Override
        public String[] getMechanismNames(Map<String, ?> settings) {
            return new String[] {MECHANISM};
        }
    }

    private static final class Registration extends Provider {
        private static final long serialVersionUID = 1L;

        Registration() {
            super("MillraceScram", "1", "Records refused logins of the embedded broker");
            putService(new Service(this, "SaslServerFactory", MECHANISM, Factory.class.getName(), null, null) {
                @Override
                public Object newInstance(@Nullable Object parameter) {
                    return new Factory();
                }
            });
        }
    }
}
