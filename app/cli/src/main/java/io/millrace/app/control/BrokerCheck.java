package io.millrace.app.control;

import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.millrace.app.pipeline.TableTraits;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.RightsProbe;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.leader.Election;
import java.io.PrintStream;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InterruptException;

/** The topics and rights that a project needs on an external Kafka cluster, and which of them are missing there. */
public final class BrokerCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Ends a name that stands for all with its prefix. */
    private static final String ANY = "*";

    private static final String NOT_LISTED = "Kafka does not list the rights";

    private static final Map<AclOperation, String> NAMES = Map.of(
            READ, "Read", WRITE, "Write", CREATE, "Create", DELETE, "Delete", DESCRIBE_CONFIGS, "DescribeConfigs");

    private final TableTraits traits;
    private final Map<String, Set<AclOperation>> topics = new TreeMap<>();

    /** The topics that Millrace creates if they are missing. */
    private final Set<String> ownTopics = new TreeSet<>();

    private final Set<String> groups = new TreeSet<>(Set.of(Election.PREFIX + ANY));
    private final Set<String> transactionalIds = new TreeSet<>(Set.of("millrace-" + ANY));
    private int missing;

    /** @param hasOwnRegistry whether the project's schemas are stored on the cluster */
    public BrokerCheck(TableTraits traits, boolean hasOwnRegistry) {
        this.traits = traits;
        List.of(
                        InternalTopics.ALERTS,
                        InternalTopics.AUDIT,
                        InternalTopics.DEAD_LETTERS,
                        InternalTopics.RESENT_DEAD_LETTERS,
                        InternalTopics.EPOCHS,
                        InternalTopics.TABLES)
                .forEach(this::addOwn);
        addOwn(InternalTopics.CATALOG_PREFIX + ANY, DESCRIBE_CONFIGS, DELETE);
        if (hasOwnRegistry) {
            addOwn(InternalTopics.SCHEMAS);
            transactionalIds.add("millrace.registry." + InternalTopics.SCHEMAS);
        }
    }

    /** Adds what a table needs that is on the cluster, and uses the project's login. */
    public void add(PlannedTable table) {
        Map<String, String> options = table.options();
        if (table.isServed()) {
            addOwn(ServedOptions.topic(table.name(), options), DESCRIBE_CONFIGS, DELETE);
            addOwn(InternalTopics.VERSION_PREFIX + ANY, DESCRIBE_CONFIGS, DELETE);
        } else if (table.isSource() && traits.isFed(table)) {
            addOwn(InternalTopics.FEEDS);
            addOwn(InternalTopics.FEED_SOURCES);
            addOwn(InternalTopics.FEED_PREFIX + ANY, DESCRIBE_CONFIGS);
            groups.add("millrace-feed-" + ANY);
        } else {
            traits.namedTopics(table).forEach(topic -> addNamed(topic.name(), table));
        }
    }

    private void addNamed(String topic, PlannedTable table) {
        if (table.isSource()) {
            need(topic, READ, DESCRIBE_CONFIGS);
            String group = table.options().get("properties.group.id");
            if (group != null) {
                groups.add(group);
            }
        }
        if (table.isSink()) {
            need(topic, WRITE);
            transactionalIds.add(table.options().getOrDefault("sink.transactional-id-prefix", "millrace") + "-" + ANY);
        }
    }

    private void addOwn(String topic, AclOperation... further) {
        ownTopics.add(topic);
        need(topic, READ, WRITE);
        need(topic, further);
    }

    private void need(String topic, AclOperation... rights) {
        topics.computeIfAbsent(topic, added -> EnumSet.noneOf(AclOperation.class))
                .addAll(List.of(rights));
    }

    /** Prints a line for each resource; returns how many lack something. */
    public int run(KafkaClients clients, PrintStream out) {
        int width = topics.keySet().stream().mapToInt(String::length).reduce(26, Math::max);
        String line = "%-16s  %-" + width + "s  %-44s  %s%n";
        missing = 0;
        try (Admin admin = clients.admin(TIMEOUT)) {
            RightsProbe probe = new RightsProbe(admin, TIMEOUT);
            out.printf(line, "RESOURCE", "NAME", "NEEDS", "STATUS");
            for (Map.Entry<String, Set<AclOperation>> topic : topics.entrySet()) {
                RightsProbe.Topic found = probe.topic(example(topic.getKey()));
                Set<AclOperation> needed = EnumSet.copyOf(topic.getValue());
                if (!found.exists() && ownTopics.contains(topic.getKey())) {
                    needed.add(CREATE);
                }
                out.printf(line, "topic", topic.getKey(), names(needed), status(probe, topic.getKey(), found, needed));
            }
            for (String group : groups) {
                out.printf(line, "group", group, "Read", status(probe.hasAnyRightOnGroup(example(group)), READ));
            }
            for (String id : transactionalIds) {
                out.printf(
                        line,
                        "transactional id",
                        id,
                        "Write",
                        status(probe.hasAnyRightOnTransactionalId(example(id)), WRITE));
            }
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } catch (KafkaException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "Kafka at " + clients.bootstrapServers() + " cannot be checked: " + e.getMessage(),
                    "Check the address, and the login in --broker-config.",
                    e);
        }
        return missing;
    }

    private String status(RightsProbe probe, String name, RightsProbe.Topic found, Set<AclOperation> needed)
            throws InterruptedException {
        Set<AclOperation> lacking = found.lacking(needed);
        if (!lacking.isEmpty()) {
            return lack(names(lacking));
        } else if (found.exists()) {
            return found.rights() == null ? "exists; " + NOT_LISTED : "ok";
        } else if (!ownTopics.contains(name)) {
            return lack("the topic");
        }
        return probe.mayCreate(example(name))
                ? "can be created; " + NOT_LISTED
                : lack(name.endsWith(ANY) ? "Create" : "the topic, or Create");
    }

    private String status(boolean hasAnyRight, AclOperation needed) {
        return hasAnyRight ? "visible; " + NOT_LISTED : lack(names(Set.of(needed)));
    }

    private String lack(String what) {
        missing++;
        return "MISSING: " + what;
    }

    private static String example(String name) {
        return name.endsWith(ANY) ? name.substring(0, name.length() - 1) + "check" : name;
    }

    private static String names(Set<AclOperation> rights) {
        return rights.stream().map(NAMES::get).collect(Collectors.joining(", "));
    }
}
