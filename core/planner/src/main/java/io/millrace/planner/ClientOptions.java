package io.millrace.planner;

import io.millrace.planner.names.ProjectNames;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The options that a client may write. None of them names a class, a file or the address of another system. */
public final class ClientOptions {
    static final String BROKERS = "properties.bootstrap.servers";

    private static final Pattern OF_ANY_TABLE =
            Pattern.compile("((key|value)\\.)?format=(json|csv|raw|avro|(debezium|canal|maxwell|ogg)-json)"
                    + "|(topic|scan\\.[\\w.-]+|key\\.fields(-prefix)?|value\\.fields-include|rows-per-second|number-of-rows|fields\\.[\\w.-]+"
                    + "|sink\\.(delivery-guarantee|buffer-flush\\.[\\w-]+)"
                    + "|((key|value)\\.)?(json|csv|raw|(debezium|canal|maxwell|ogg)-json)\\.[\\w.-]+)=.*");

    private static final Set<String> LOCAL_CONNECTORS = Set.of("kafka", "upsert-kafka", "datagen");
    private static final Set<String> WITHIN_SERVER =
            Set.of(ProjectNames.SERVER, "table-name", "schema-name", "index", "key", "topics");
    static final List<String> OF_VIEWS =
            List.of("indexes", "default-order", "retention", "partitions", "export.interval");

    private ClientOptions() {}

    /**
     * For a table that generates rows, or is a topic of the project's broker.
     *
     * @param broker the address of that broker
     */
    public static boolean allows(String key, String value, String broker) {
        return switch (key) {
            case BROKERS -> value.equals(broker);
            case "connector" -> LOCAL_CONNECTORS.contains(value);
            default -> OF_ANY_TABLE.matcher(key + "=" + value).matches();
        };
    }

    /** For a table of a server that a file declares. */
    static boolean allowsWithServer(String key, String value) {
        return WITHIN_SERVER.contains(key)
                || OF_ANY_TABLE.matcher(key + "=" + value).matches();
    }
}
