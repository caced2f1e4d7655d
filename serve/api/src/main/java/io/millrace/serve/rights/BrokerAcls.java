package io.millrace.serve.rights;

import io.millrace.access.Access;
import io.millrace.access.Role;
import io.millrace.access.TopicRules;
import io.millrace.access.User;
import io.millrace.base.Futures;
import io.millrace.serve.log.LogAnswers;
import io.millrace.serve.log.LogClients;
import io.millrace.serve.log.LogUnavailableException;
import io.millrace.serve.table.PolicyReader;
import io.millrace.serve.table.ServedTables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker's ACLs on topics, at most a second old. While the broker is away, the last known ones stay in force, so that tables can
 * still be read. Thread-safe.
 */
public final class BrokerAcls {
    /** As a reader of a topic: every user. */
    public static final String PUBLIC = "*";

    private static final Logger LOG = LoggerFactory.getLogger(BrokerAcls.class);
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REFRESH_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final Duration CHANGE_WAIT = Duration.ofSeconds(15);

    /** Kafka's name for clients without a login, which may do everything anyway. An ACL for them keeps a topic from having none. */
    private static final String LOCAL = "ANONYMOUS";

    private final LogClients clients;
    private final ServedTables tables;
    private final Object changing = new Object();
    private volatile @Nullable Request request;
    private volatile @Nullable TopicRules known;
    private volatile boolean hasWarned;

    private record Request(CompletableFuture<TopicRules> answer, long sentNanos) {
        boolean isOutdated() {
            return answer.isDone() && System.nanoTime() - sentNanos > MAX_AGE_NANOS;
        }
    }

    public BrokerAcls(LogClients clients, ServedTables tables) {
        this.tables = tables;
        this.clients = clients;
    }

    /**
     * @param access null if the server has no users
     * @param user null if the client was not asked to log in
     * @throws LogUnavailableException if the broker has never told its ACLs
     */
    public UserRights of(@Nullable Access access, @Nullable String user, String address) {
        if (access == null || user == null) {
            return UserRights.ALL;
        }
        return as(access, user, access.users().find(user).map(User::role).orElse(null), address);
    }

    /**
     * The rights of a user or of a role of the project, on a server with or without logins.
     *
     * @param role null if the user has been removed
     */
    public UserRights as(@Nullable Access access, String user, @Nullable Role role, String address) {
        return role == Role.OPERATE
                ? UserRights.ALL
                : new UserRights(
                        PolicyReader.ofUser(user),
                        role,
                        address.replace("[", "").replace("]", ""),
                        access == null ? new TopicRules(List.of()) : rules(),
                        access == null || access.guardsBroker(),
                        tables.policies(),
                        tables.policyEvaluator());
    }

    /** Whether an ACL names just this user and this topic, as those of a {@code GRANT} on read-only files do. */
    public boolean names(String user, String topic) {
        return rules().names(user, topic);
    }

    /** Whether ACLs keep some user from reading a topic. */
    public boolean restricts(String topic) {
        return !rules().permits(PUBLIC, "*", AclOperation.READ, topic);
    }

    private TopicRules rules() {
        Request newest = request;
        if (newest == null || newest.isOutdated()) {
            newest = refresh();
        }
        TopicRules last = known;
        if (last == null) {
            return LogAnswers.await(newest.answer(), "say who may use its topics");
        }
        Duration wait = Duration.ofNanos(newest.sentNanos() + REFRESH_WAIT_NANOS - System.nanoTime());
        return Objects.requireNonNullElse(Futures.tryGetQuietly(newest.answer(), wait), last);
    }

    private synchronized Request refresh() {
        Request newest = request;
        return newest == null || newest.isOutdated() ? ask() : newest;
    }

    private synchronized Request ask() {
        CompletableFuture<TopicRules> answer = new CompletableFuture<>();
        var unused = clients.admin().describeAcls(AclBindingFilter.ANY).values().whenComplete((all, failure) -> {
            Collection<AclBinding> rules = failure == null ? all : assumed(failure);
            if (rules == null) {
                answer.completeExceptionally(failure);
            } else {
                TopicRules read = new TopicRules(rules);
                known = read;
                answer.complete(read);
            }
        });
        Request sent = new Request(answer, System.nanoTime());
        request = sent;
        return sent;
    }

    /** The ACLs to go by if the broker will not tell any; null if it may tell later. */
    private @Nullable List<AclBinding> assumed(Throwable failure) {
        if (failure instanceof SecurityDisabledException) {
            return List.of();
        } else if (!(failure instanceof ClusterAuthorizationException)) {
            return null;
        }
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "The broker does not show its ACLs to this process, so every user can read all served tables, and only operators can"
                            + " use topics over HTTP. Allow Millrace's principal the operation Describe on the cluster.");
        }
        return List.of(allowRead(ResourcePattern.WILDCARD_RESOURCE, LOCAL));
    }

    /** Adds readers of a topic. As in SQL, that takes nothing from others: a topic that was for all users still is. */
    public void grant(String topic, List<String> readers) {
        synchronized (changing) {
            List<String> added = new ArrayList<>(readers);
            if (current(topic).isEmpty()) {
                added.add(PUBLIC);
            }
            change(topic, added, List.of());
        }
    }

    /** Removes readers of a topic. It stays restricted when the last one is gone. */
    public void revoke(String topic, List<String> readers) {
        synchronized (changing) {
            if (readers.contains(PUBLIC) || !current(topic).isEmpty()) {
                change(topic, List.of(LOCAL), readers);
            }
        }
    }

    /** Gives a topic the ACLs of another one, in addition to its own. */
    public void copy(String from, String to) {
        synchronized (changing) {
            List<AclBinding> has = current(to);
            ResourcePattern target = new ResourcePattern(ResourceType.TOPIC, to, PatternType.LITERAL);
            List<AclBinding> copies = current(from).stream()
                    .filter(rule -> !has.contains(rule))
                    .map(rule -> new AclBinding(target, rule.entry()))
                    .distinct()
                    .toList();
            if (!copies.isEmpty()) {
                store(to, copies, List.of());
            }
        }
    }

    private void change(String topic, List<String> added, List<String> removed) {
        List<AclBinding> created = added.stream()
                .distinct()
                .map(reader -> allowRead(topic, reader))
                .toList();
        List<AclBinding> deleted =
                removed.stream().map(reader -> allowRead(topic, reader)).toList();
        store(topic, created, deleted);
    }

    private void store(String topic, List<AclBinding> created, List<AclBinding> deleted) {
        LogAnswers.await(clients.admin().createAcls(created).all(), "store the rights");
        if (!deleted.isEmpty()) {
            LogAnswers.await(
                    clients.admin()
                            .deleteAcls(
                                    deleted.stream().map(AclBinding::toFilter).toList())
                            .all(),
                    "store the rights");
        }
        // The controller has acknowledged the change; the broker applies it a moment later.
        long deadline = System.nanoTime() + CHANGE_WAIT.toNanos();
        for (List<AclBinding> now = current(topic);
                !now.containsAll(created) || deleted.stream().anyMatch(now::contains);
                now = current(topic)) {
            if (System.nanoTime() - deadline > 0) {
                throw new LogUnavailableException(
                        "The Kafka log did not apply the rights in time.", new TimeoutException());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    private List<AclBinding> current(String topic) {
        return LogAnswers.await(ask().answer(), "say who may use its topics").of(topic);
    }

    private static AclBinding allowRead(String topic, String reader) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + reader, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }
}
