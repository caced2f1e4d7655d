package io.millrace.data;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * How this process logs in at Kafka brokers, by their address. Every client that Millrace makes asks here, so that one file serves
 * tables, dead letters, the schema registry and the page alike, and its password is in no plan.
 */
public final class BrokerLogins {
    private static final String SERVERS = "bootstrap.servers";
    private static final String PROTOCOL = "security.protocol";
    private static final List<String> OF_A_LOGIN = List.of("security.", "sasl.", "ssl.");
    private static final Map<String, Map<String, String>> BY_ADDRESS = new ConcurrentHashMap<>();

    private BrokerLogins() {}

    /**
     * Takes the login from a properties file as Kafka's tools read it.
     *
     * @param brokers which it is for; null: those that the file names
     * @return these brokers
     */
    public static String add(Path file, @Nullable String brokers) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(Files.readString(file).replaceFirst("^\uFEFF", "")));
        } catch (IOException | IllegalArgumentException e) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The login at the broker cannot be read from " + file + ": " + e,
                    "Give a file with settings of a Kafka client, such as 'millrace secure' writes.",
                    e);
        }
        String address = brokers == null ? properties.getProperty(SERVERS) : brokers;
        if (address == null) {
            throw new MillraceException(
                    ErrorCode.USAGE, file + " has no " + SERVERS, "Add it, or name the brokers with --broker.", null);
        }
        Map<String, String> login = new TreeMap<>();
        for (String name : properties.stringPropertyNames()) {
            if (isOfLogin(name)) {
                login.put(name, properties.getProperty(name).strip());
            }
        }
        add(address.strip(), login);
        return address.strip();
    }

    /** Takes a login as {@link #written} has given it in another process. */
    public static void add(String brokers, Map<String, String> login) {
        BY_ADDRESS.put(brokers, login);
    }

    /** Whether a setting of a client says how it comes in. */
    public static boolean isOfLogin(String setting) {
        return OF_A_LOGIN.stream().anyMatch(setting::startsWith);
    }

    /** The login as its file has it, with references to passwords; empty if there is none. */
    public static Map<String, String> written(String brokers) {
        return BY_ADDRESS.getOrDefault(brokers, Map.of());
    }

    /** What a client needs to reach these brokers: their address, and the login if there is one. */
    public static Map<String, String> of(String brokers) {
        return into(Map.of(SERVERS, brokers));
    }

    /** The settings of a client with the login at its brokers, unless it has one of its own. */
    public static Map<String, String> into(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>();
        if (!settings.containsKey(PROTOCOL)) {
            all.putAll(Secrets.resolve(written(settings.getOrDefault(SERVERS, ""))));
        }
        all.putAll(settings);
        return all;
    }
}
