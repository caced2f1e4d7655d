package io.millrace.backbone;

import io.millrace.access.Audit;
import io.millrace.access.StoredPassword;
import io.millrace.access.User;
import io.millrace.access.Users;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.jspecify.annotations.Nullable;

/** Answers Kafka's logins, SCRAM and PLAIN, from the list of users that all doors have. Kafka makes it by its name. */
public final class LoginCallbacks implements AuthenticateCallbackHandler {
    private @Nullable Users users;

    @Override
    public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaasEntries) {
        users = OutsideSettings.access(settings).users();
        AuditedScram.install();
    }

    void recordRefusal(String name) {
        Audit.recordRefusedLogin("kafka", null, Objects.requireNonNull(users), name);
    }

    /** The name comes first, then what is asked about it. */
    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        if (users == null) {
            throw new IllegalStateException("Kafka configures what it makes.");
        }
        String name = "";
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback asked) {
                name = asked.getDefaultName();
            } else if (callback instanceof ScramCredentialCallback asked) {
                Optional<User> user = users.find(name);
                user.ifPresent(known -> asked.scramCredential(credential(known.password())));
            } else if (callback instanceof PlainAuthenticateCallback asked) {
                asked.authenticated(users.logIn(name, new String(asked.password()), "kafka", null)
                        .isPresent());
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    private static ScramCredential credential(StoredPassword password) {
        return new ScramCredential(password.salt(), password.storedKey(), password.serverKey(), password.iterations());
    }

    @Override
    public void close() {}
}
