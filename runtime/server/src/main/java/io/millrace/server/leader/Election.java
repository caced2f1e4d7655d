package io.millrace.server.leader;

import io.millrace.base.ProcessGauges;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.LeaderGate;
import io.millrace.kafka.ProcessLead;
import io.millrace.kafka.TopicAdmin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One process's part in the election of its project's leader. One thread changes its role; any thread may query or close it. */
public final class Election implements AutoCloseable {
    /** Followed by the id of a project: the name of both its group and its transactional id. */
    public static final String PREFIX = "millrace-leader-";

    private static final Logger LOG = LoggerFactory.getLogger(Election.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 500;

    private final KafkaClients clients;
    private final String projectId;
    private final String folderId;
    private final String name;
    private final Admin admin;
    private final Terms terms;
    private final ProcessGauges.Registration registration;

    private volatile @Nullable Membership membership;
    private volatile @Nullable Lead lead;

    /** Empty while the group cannot be described. */
    private volatile List<Member> lastMembers = List.of();

    public Election(String bootstrapServers, String projectId, String folderId) {
        this.clients = KafkaClients.of(bootstrapServers, "millrace-election");
        this.projectId = projectId;
        this.folderId = folderId;
        this.name = PREFIX + projectId;
        this.admin = clients.ungatedAdmin(TIMEOUT);
        this.terms = new KafkaTerms(admin, name);
        this.registration = ProcessGauges.register(this::gauges);
    }

    /** Shows the leader that this process waits for the lock of its folder. */
    public void follow() {
        join(Member.Role.FOLLOWER);
    }

    /** Whether a process on another folder is known to lead. */
    public boolean isLedElsewhere() {
        refreshMembers();
        return lastMembers.stream()
                .anyMatch(member -> member.role() == Member.Role.LEADER
                        && !member.folderId().equals(folderId));
    }

    /**
     * Waits as a standby, through outages of the broker, until this process should {@link #takeLead}.
     *
     * @param hasRunHere whether the project has run on this folder. If so, a missing right to the group does not prevent its start.
     */
    public void awaitVacancy(boolean hasRunHere) throws InterruptedException {
        Succession succession = new Succession(join(Member.Role.STANDBY), System.nanoTime());
        while (true) {
            Term term = null;
            try {
                term = terms.current().orElse(null);
                if (succession.isDue(members(), term, System.nanoTime())) {
                    return;
                }
            } catch (RetriableException e) {
                succession.brokerFailed(System.nanoTime());
            } catch (AuthorizationException | UnsupportedVersionException e) {
                if (term != null && !hasRunHere) {
                    throw failed("watch the leader", e);
                }
                LOG.warn(
                        "This standby cannot see a leader on another machine, so it starts at once: {}",
                        e.getMessage());
                return;
            } catch (KafkaException e) {
                throw failed("watch the leader", e);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Ends the term of any other process, and waits for the broker if it is down. Kafka clients that are created from now on write only while this one leads. */
    public void takeLead() throws InterruptedException {
        takeLead(true);
    }

    /** @param waitsForBroker false to return during an outage; writers then wait instead */
    public void takeLead(boolean waitsForBroker) throws InterruptedException {
        try {
            Lead taken = begin(waitsForBroker);
            lead = taken;
            new ProcessLead(projectId, taken).register();
        } catch (AuthorizationException | UnsupportedVersionException e) {
            LOG.warn(
                    "This process will not notice if another machine takes over, so run only one. That needs Kafka 3.0 or later, and the right Write on the transactional id {}: {}",
                    name,
                    e.getMessage());
        } catch (KafkaException e) {
            throw failed("take the lead", e);
        }
        join(Member.Role.LEADER);
    }

    private Lead begin(boolean waitsForBroker) throws InterruptedException {
        while (true) {
            try {
                return Lead.take(terms);
            } catch (RetriableException e) {
                LOG.warn("Waiting for Kafka at {} to take the lead: {}", clients.bootstrapServers(), e.getMessage());
                if (!waitsForBroker) {
                    return Lead.takeLater(terms);
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    public LeaderGate gate() {
        Lead taken = lead;
        return taken == null ? LeaderGate.OPEN : taken;
    }

    /** Whether this process has noticed a successor. It does not block. */
    public boolean isLost() {
        Lead taken = lead;
        return taken != null && taken.isLost();
    }

    /** Whether the broker has recently listed this process as a standby. */
    public boolean isStandingBy() {
        return lastMembers.stream()
                .anyMatch(member -> member.role() == Member.Role.STANDBY
                        && member.folderId().equals(folderId));
    }

    private Member join(Member.Role role) {
        Member self = new Member(role, System.currentTimeMillis(), folderId);
        Membership earlier = membership;
        membership = new Membership(clients, name, self, this::refreshMembers);
        if (earlier != null) {
            earlier.close();
        }
        return self;
    }

    private List<Member> members() throws InterruptedException {
        try {
            return new TopicAdmin(admin, TIMEOUT)
                    .await(admin.describeConsumerGroups(List.of(name)).all()).values().stream()
                            .flatMap(group -> group.members().stream())
                            .flatMap(member -> Member.parse(member.clientId()).stream())
                            .toList();
        } catch (GroupIdNotFoundException e) {
            return List.of();
        }
    }

    private void refreshMembers() {
        try {
            lastMembers = members();
        } catch (KafkaException e) {
            LOG.debug("The group {} cannot be described.", name, e);
            lastMembers = List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    List<ProcessGauges.Gauge> gauges() {
        Lead taken = lead;
        long standbys = lastMembers.stream()
                .filter(member -> member.role() != Member.Role.LEADER)
                .count();
        List<ProcessGauges.Gauge> gauges = new ArrayList<>();
        gauges.add(gauge(
                "millrace.leader", "1 if this process leads the project", taken == null || taken.isLost() ? 0 : 1));
        gauges.add(gauge("millrace.standbys", "Standbys in the project's group", standbys));
        if (taken != null) {
            gauges.add(gauge(
                    "millrace.leader.unconfirmed.seconds",
                    "Time since the broker last confirmed the lead",
                    taken.sinceConfirmed().toSeconds()));
        }
        return gauges;
    }

    private static ProcessGauges.Gauge gauge(String metric, String help, long value) {
        return new ProcessGauges.Gauge(metric, help, Map.of(), value);
    }

    private MillraceException failed(String action, KafkaException cause) {
        return new MillraceException(
                ErrorCode.UNAVAILABLE,
                "This process cannot " + action + " through Kafka at " + clients.bootstrapServers() + ": "
                        + cause.getMessage(),
                "Check that the broker runs, and that the login has Read on the group and Write on the transactional id "
                        + name + ".",
                cause);
    }

    /** Call it after the last write. Safe to call twice. */
    @Override
    public void close() {
        registration.close();
        Optional.ofNullable(membership).ifPresent(Membership::close);
        Lead taken = lead;
        if (taken != null) {
            taken.close();
            new ProcessLead(projectId, taken).unregister();
        }
        admin.close(Duration.ZERO);
    }
}
