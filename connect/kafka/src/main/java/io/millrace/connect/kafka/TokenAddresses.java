package io.millrace.connect.kafka;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where Kafka's clients ask for the tokens by which they log in (OAuth). They only ask addresses that a system property allows, in case
 * that somebody else chooses their settings; who writes a table may choose.
 */
public final class TokenAddresses {
    /** The client's property that has the address. */
    public static final String PROPERTY = "sasl.oauthbearer.token.endpoint.url";

    private static final String ALLOWED = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    private TokenAddresses() {}

    /** For all clients of this process. */
    public static synchronized void allow(@Nullable String address) {
        if (address == null) {
            return;
        }

        String before = System.getProperty(ALLOWED, "");
        if (!List.of(before.split(",")).contains(address)) {
            System.setProperty(ALLOWED, before.isEmpty() ? address : before + "," + address);
        }
    }
}
