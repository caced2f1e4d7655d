package io.millrace.backbone;

import io.millrace.access.Access;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

/** Kafka's settings for the listener to which other machines come: TLS, logins, and what each user may do. */
final class OutsideSettings {
    /** The folder with users and certificate, for the classes that Kafka makes of their names. */
    private static final String FOLDER = "millrace.access";

    private static final String PREFIX = "listener.name." + Listeners.OUTSIDE.toLowerCase(Locale.ROOT) + ".";
    private static final String LOGIN_MODULES = "org.apache.kafka.common.security.";

    private OutsideSettings() {}

    static void addTo(Map<String, String> settings, Path access) {
        settings.put(FOLDER, access.toString());
        settings.put(PREFIX + "ssl.engine.factory.class", ServerTls.class.getName());
        settings.put(PREFIX + "sasl.enabled.mechanisms", "SCRAM-SHA-512,PLAIN");
        addMechanism(settings, "scram-sha-512", "scram.ScramLoginModule");
        addMechanism(settings, "plain", "plain.PlainLoginModule");
        settings.put("authorizer.class.name", RoleAuthorizer.class.getName());
        // Roles say what is possible. Rules that somebody adds to a topic say who of those may.
        settings.put("allow.everyone.if.no.acl.found", "true");
    }

    private static void addMechanism(Map<String, String> settings, String mechanism, String module) {
        String prefix = PREFIX + mechanism + ".";
        settings.put(prefix + "sasl.jaas.config", LOGIN_MODULES + module + " required;");
        settings.put(prefix + "sasl.server.callback.handler.class", LoginCallbacks.class.getName());
    }

    /** What the settings of a part of Kafka name. */
    static Access access(Map<String, ?> settings) {
        return Access.open(Path.of(String.valueOf(settings.get(FOLDER))));
    }
}
