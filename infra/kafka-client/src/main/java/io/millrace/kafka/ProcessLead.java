package io.millrace.kafka;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The project that this process leads. Its gate applies to every producer and admin client that is created while it is registered, for any
 * cluster, since a sink may write to another one, or name the same one differently.
 *
 * <p>If one JVM runs several leaders, a client cannot be attributed to one of them, and has no gate.
 */
public record ProcessLead(String projectId, LeaderGate gate) {
    private static final List<ProcessLead> REGISTERED = new CopyOnWriteArrayList<>();

    public static Optional<ProcessLead> current() {
        List<ProcessLead> all = List.copyOf(REGISTERED);
        return all.size() == 1 ? Optional.of(all.get(0)) : Optional.empty();
    }

    public static LeaderGate currentGate() {
        return current().map(ProcessLead::gate).orElse(LeaderGate.OPEN);
    }

    public void register() {
        REGISTERED.add(this);
    }

    public void unregister() {
        REGISTERED.remove(this);
    }
}
