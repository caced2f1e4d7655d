package io.millrace.access;

import io.millrace.base.privileges.Permission;
import io.millrace.kafka.InternalTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/**
 * What Kafka's ACLs on topics allow a user, including what follows for Millrace's own topics that hold copies of other topics. The broker
 * and the servers that read on a user's behalf judge by this one class. Roles are judged by {@link Rights}.
 */
public final class TopicRules {
    /** They hold events, rows or keys of any topic: dead letters, alerts, refused rows in epoch markers, and positions in tables. */
    private static final Set<String> MIXED =
            Set.of(InternalTopics.DEAD_LETTERS, InternalTopics.ALERTS, InternalTopics.EPOCHS, InternalTopics.FEEDS);

    /** The rows of a served table in another version of its pipeline. */
    private static final Pattern VERSION_OF =
            Pattern.compile("^" + Pattern.quote(InternalTopics.VERSION_PREFIX) + "[^.]+\\.");

    private final List<AclBinding> rules = new ArrayList<>();

    public TopicRules(Iterable<AclBinding> all) {
        for (AclBinding rule : all) {
            if (rule.pattern().resourceType() == ResourceType.TOPIC) {
                rules.add(rule);
            }
        }
    }

    /** Whether a topic holds data of other topics, so that its own ACLs do not suffice to judge who may read it. */
    public static boolean holdsCopies(String topic) {
        return isMixed(topic) || topic.startsWith(InternalTopics.VERSION_PREFIX);
    }

    /** Whether a topic may have rows of any other. So do the state that moves to a cluster, and the rows that DDL has staged. */
    static boolean isMixed(String topic) {
        return MIXED.contains(topic)
                || topic.startsWith(InternalTopics.TRANSFER_PREFIX)
                || (topic.startsWith(InternalTopics.VERSION_PREFIX)
                        && originalOf(topic).equals(topic)
                        && !topic.equals(InternalTopics.IMAGES)
                        && !topic.equals(InternalTopics.READ_REQUESTS));
    }

    /** The topic of which this one is a version, or else itself. */
    static String originalOf(String topic) {
        return VERSION_OF.matcher(topic).replaceFirst("");
    }

    /** Whether a topic is one of some others, or may hold copies of their events. */
    public static boolean reveals(String topic, Set<String> others) {
        return !others.isEmpty() && (isMixed(topic) || others.contains(originalOf(topic)));
    }

    /** Whether the user may read everything that a topic {@linkplain #holdsCopies holds copies} of. */
    public boolean permitsOriginals(String user, String host, String topic) {
        return isMixed(topic)
                ? permitsReadingAll(user, host)
                : permits(user, host, AclOperation.READ, originalOf(topic));
    }

    /** Whether no ACL keeps the user from reading any topic, present or future. */
    public boolean permitsReadingAll(String user, String host) {
        return rules.stream()
                .map(AclBinding::pattern)
                .distinct()
                // No topic name has a space, so this stands for the topics that only the prefix and shorter ones match.
                .map(pattern -> pattern.patternType() == PatternType.PREFIXED ? pattern.name() + " " : pattern.name())
                .allMatch(topic -> permits(user, host, AclOperation.READ, topic));
    }

    /** A topic without ACLs is for all; otherwise one has to allow it, and none may deny it. */
    public boolean permits(String user, String host, AclOperation operation, String topic) {
        List<AclBinding> ofTopic = of(topic);
        return ofTopic.isEmpty() || verdicts(ofTopic, user, host, operation).equals(Set.of(AclPermissionType.ALLOW));
    }

    /**
     * The same together with the project's privileges. A grant to the user or its roles needs no ACL, but none may deny it. An ACL that allows just this user
     * and this topic counts as such a grant, unless the project has revoked it.
     */
    public boolean permits(String user, String host, AclOperation operation, String topic, Permission project) {
        if (project.level() == Permission.Level.BY_ACL) {
            return !of(topic).isEmpty() && permits(user, host, operation, topic);
        } else if (operation != AclOperation.READ) {
            return project.isHeld() && permits(user, host, operation, topic);
        }
        List<AclBinding> ofTopic = of(topic);
        Set<AclPermissionType> all = verdicts(ofTopic, user, host, operation);
        if (all.contains(AclPermissionType.DENY)) {
            return false;
        }
        List<AclBinding> own =
                ofTopic.stream().filter(rule -> isGrantTo(user, rule)).toList();
        List<AclBinding> others =
                ofTopic.stream().filter(rule -> !own.contains(rule)).toList();
        return project.level() == Permission.Level.NAMED
                || (!project.isRevoked()
                        && !verdicts(own, user, host, operation).isEmpty())
                || (project.isHeld()
                        && (ofTopic.isEmpty()
                                || !verdicts(others, user, host, operation).isEmpty()));
    }

    /** Whether an ACL names just this user and this topic. */
    public boolean names(String user, String topic) {
        return of(topic).stream().anyMatch(rule -> isGrantTo(user, rule));
    }

    private static boolean isGrantTo(String user, AclBinding rule) {
        return rule.entry().principal().equals("User:" + user)
                && rule.pattern().patternType() == PatternType.LITERAL
                && !rule.pattern().name().equals(ResourcePattern.WILDCARD_RESOURCE);
    }

    private static Set<AclPermissionType> verdicts(
            List<AclBinding> rules, String user, String host, AclOperation operation) {
        return rules.stream()
                .map(AclBinding::entry)
                .filter(rule -> List.of("User:*", "User:" + user).contains(rule.principal()))
                .filter(rule -> List.of("*", host).contains(rule.host()))
                .filter(rule -> List.of(AclOperation.ALL, operation).contains(rule.operation()))
                .map(AccessControlEntry::permissionType)
                .collect(Collectors.toSet());
    }

    /** The ACLs that apply to a topic. */
    public List<AclBinding> of(String topic) {
        ResourcePatternFilter filter = new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.MATCH);
        return rules.stream().filter(rule -> filter.matches(rule.pattern())).toList();
    }

    /** Whether some ACL names just this topic, or denies something on it; as opposed to allowing a whole range of topics. */
    public boolean singlesOut(String topic) {
        ResourcePattern literal = new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL);
        return of(topic).stream()
                .anyMatch(rule ->
                        rule.pattern().equals(literal) || rule.entry().permissionType() == AclPermissionType.DENY);
    }
}
