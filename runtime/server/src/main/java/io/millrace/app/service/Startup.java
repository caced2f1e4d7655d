package io.millrace.app.service;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Whether the tables that a project had when the server started are served yet. A pipeline that is added or restarted later does not count,
 * so an edit never takes the server out of a load balancer. Thread-safe.
 */
final class Startup {
    private final Set<String> pipelines = new TreeSet<>();
    private Predicate<String> lacksTables = name -> false;
    private boolean isStandby;
    private boolean knowsPipelines;

    /** A standby serves the tables of the other process before it listens. */
    synchronized void standsBy() {
        isStandby = true;
    }

    /** @param newLacksTables whether a pipeline is still on the way to serving its tables; must not block */
    synchronized void waitsFor(Collection<String> names, Predicate<String> newLacksTables) {
        pipelines.addAll(names);
        lacksTables = newLacksTables;
        knowsPipelines = true;
    }

    synchronized boolean knowsPipelines() {
        return knowsPipelines;
    }

    /** What is still missing; null if nothing is. */
    synchronized @Nullable String remaining() {
        if (!knowsPipelines && !isStandby) {
            return "the project's files are being read";
        }
        pipelines.removeIf(lacksTables.negate());
        return pipelines.isEmpty() ? null : "being planned: " + String.join(", ", pipelines);
    }
}
