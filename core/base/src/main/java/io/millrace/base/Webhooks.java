package io.millrace.base;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Where the tables of this process that receive webhooks meet its HTTP server, since connectors and servers do not know each other. */
public final class Webhooks {
    private static final Set<Object> SERVERS = ConcurrentHashMap.newKeySet();

    /** A route whose receiver has left keeps a future for the next one. */
    private static final Map<String, CompletableFuture<Receiver>> ROUTES = new ConcurrentHashMap<>();

    /** Called from many threads. */
    public interface Receiver {
        int maxBodyBytes();

        /** @param headers by their names in lower case */
        CompletableFuture<Outcome> receive(Map<String, String> headers, byte[] body);
    }

    public enum Status {
        STORED,
        DUPLICATE,
        UNSIGNED,
        MALFORMED,
        UNAVAILABLE
    }

    /** @param reason for the sender; empty if the event is durable */
    public record Outcome(Status status, String reason) {}

    private Webhooks() {}

    public static void addServer(Object server) {
        SERVERS.add(server);
    }

    public static void removeServer(Object server) {
        SERVERS.remove(server);
    }

    public static boolean hasServer() {
        return !SERVERS.isEmpty();
    }

    /** False if the route has a receiver already. */
    public static boolean register(String route, Receiver receiver) {
        return ROUTES.computeIfAbsent(route, first -> new CompletableFuture<>()).complete(receiver);
    }

    public static void unregister(String route) {
        var unused = ROUTES.put(route, new CompletableFuture<>());
    }

    /** Whether a table has received this route since the process started. */
    public static boolean isKnown(String route) {
        return ROUTES.containsKey(route);
    }

    /** Those that have a receiver now. */
    public static List<String> openRoutes() {
        return ROUTES.entrySet().stream()
                .filter(route -> route.getValue().isDone())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Waits for a receiver that is being restarted, as in an edit, but not for a route that never had one. */
    public static Optional<Receiver> find(String route, Duration timeout) throws InterruptedException {
        CompletableFuture<Receiver> receiver = ROUTES.get(route);
        return Optional.ofNullable(receiver == null ? null : Futures.tryGet(receiver, timeout));
    }
}
