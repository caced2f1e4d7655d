package io.millrace.access;

import static io.millrace.access.Role.OPERATE;
import static io.millrace.access.Role.READ;
import static io.millrace.access.Role.WRITE;

import io.millrace.kafka.InternalTopics;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Which role it takes for what, at every door. What is not named here takes {@link Role#OPERATE}. {@code docs/operations/security.md} has the
 * same as a table.
 */
public final class Rights {
    /** What anybody may ask for: the form to log in by, and whether the process is well, which is answered without details. */
    private static final Set<String> OPEN_TO_ALL =
            Set.of("/login", "/logout", "/page/page.css", "/page/icon.svg", "/page/inter.woff2");

    private static final String HEALTH = "/health";
    private static final String READINESS = "/ready";

    private static final Pattern CONTEXT = Pattern.compile("^/contexts/[^/]+");
    /** Schemas are looked up and compared with POST, too. */
    private static final Pattern SCHEMA_QUESTION = Pattern.compile("/subjects/[^/]+|/compatibility/.+");

    private static final Pattern SCHEMA_VERSIONS = Pattern.compile("/subjects/[^/]+/versions");

    /** Topics and groups by which Millrace and Kafka themselves work. */
    private static final Pattern INTERNAL = Pattern.compile("(millrace[.-]|__).*|_schemas");
    /** They hold the settings of connectors, with their passwords; and who did what. */
    private static final Pattern CONFIDENTIAL = Pattern.compile("(millrace\\.connect\\.|__).*|millrace\\.audit");

    private static final Pattern HISTORY = Pattern.compile("/api(/pipelines/[^/]+)?/history/*");

    private static final Pattern TABLE = Pattern.compile("/api/tables/[^/].*");

    /** Their requests have a signature in place of a login. */
    private static final String WEBHOOKS = "/webhooks/";

    private Rights() {}

    /** What a request takes at one of the servers. */
    public interface OfPaths {
        Role needed(String method, String path);
    }

    /** The page and the HTTP API. */
    public static Role ofPage(String method, String path) {
        if (HISTORY.matcher(path).matches() || path.startsWith("/api/revisions")) {
            return OPERATE; // they name pipelines and the columns of tables, whoever may read them
        }
        if (isReading(method) || path.equals("/api/sql") || path.equals("/api/features")) {
            return READ;
        }
        return method.equals("POST") && path.startsWith("/api/topics/") ? WRITE : OPERATE;
    }

    /** The schema registry. */
    public static Role ofRegistry(String method, String path) {
        String asked = CONTEXT.matcher(path).replaceFirst("");
        boolean isPost = method.equals("POST");
        if (isReading(method) || (isPost && SCHEMA_QUESTION.matcher(asked).matches())) {
            return READ;
        }
        return isPost && SCHEMA_VERSIONS.matcher(asked).matches() ? WRITE : OPERATE;
    }

    /** Kafka Connect: whoever sees its connectors sees their passwords, and whoever makes one runs code. */
    public static Role ofConnect(String method, String path) {
        return OPERATE;
    }

    /** Whether a request changes something other than by writing events. */
    public static boolean isChange(OfPaths rights, String method, String path) {
        return !isReading(method)
                && !isOpen(path)
                && rights.needed(method, path) != READ
                && !path.startsWith("/api/topics/");
    }

    /** Whether Millrace or Kafka themselves work by this topic or group. */
    public static boolean isInternal(String name) {
        return INTERNAL.matcher(name).matches();
    }

    /** Whether a path is answered without a login. */
    public static boolean isOpen(String path) {
        return OPEN_TO_ALL.contains(path) || isHealth(path) || path.startsWith(WEBHOOKS);
    }

    /** Whether the holder of a token may make a request. These routes give only the rows that policies allow. */
    public static boolean isForTokens(String method, String path, boolean withSql) {
        return isReading(method)
                ? TABLE.matcher(path).matches()
                : method.equals("POST") && (path.equals("/api/features") || (withSql && path.equals("/api/sql")));
    }

    /** Whether a path says how the process is: load balancers and supervisors ask without a login, and need no more than the status. */
    public static boolean isHealth(String path) {
        return path.equals(HEALTH) || path.startsWith(HEALTH + "/") || path.equals(READINESS);
    }

    /** The broker, in Kafka's own words. */
    public static Role ofBroker(AclOperation operation, ResourceType type, String name) {
        return switch (type) {
            case TOPIC -> ofTopic(operation, name);
            case GROUP ->
                switch (operation) {
                    case DESCRIBE -> READ;
                    case READ -> INTERNAL.matcher(name).matches() ? OPERATE : READ;
                    default -> OPERATE;
                };
            case TRANSACTIONAL_ID ->
                switch (operation) {
                    case DESCRIBE, WRITE -> INTERNAL.matcher(name).matches() ? OPERATE : WRITE;
                    default -> OPERATE;
                };
            case CLUSTER ->
                switch (operation) {
                    case DESCRIBE -> READ;
                    case IDEMPOTENT_WRITE -> WRITE;
                    default -> OPERATE;
                };
            default -> OPERATE;
        };
    }

    private static Role ofTopic(AclOperation operation, String name) {
        if (operation == AclOperation.WRITE && name.equals(InternalTopics.READ_REQUESTS)) {
            return READ; // such a request does no more than a read with wait=true
        }
        return switch (operation) {
            case DESCRIBE, DESCRIBE_CONFIGS -> READ;
            case READ -> CONFIDENTIAL.matcher(name).matches() ? OPERATE : READ;
            case WRITE, CREATE -> INTERNAL.matcher(name).matches() ? OPERATE : WRITE;
            default -> OPERATE;
        };
    }

    private static boolean isReading(String method) {
        return method.equals("GET") || method.equals("HEAD");
    }
}
