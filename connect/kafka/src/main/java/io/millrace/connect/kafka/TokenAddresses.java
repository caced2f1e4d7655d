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

    /** For clients of this process, those in Flink's connector too. */
    public static synchronized void allow(@Nullable String address) {
        if (address == null) {
            return;
        }
        for (String property : List.of(ALLOWED, KafkaClasses.ofFlink(ALLOWED))) {
            String before = System.getProperty(property, "");
            if (!List.of(before.split(",")).contains(address)) {
                System.setProperty(property, before.isEmpty() ? address : before + "," + address);
            }
        }
    }
}
