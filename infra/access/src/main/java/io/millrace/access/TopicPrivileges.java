package io.millrace.access;

import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.Permission;
import io.millrace.base.privileges.Privilege;
import io.millrace.base.privileges.Privileges;
import io.millrace.base.privileges.RelationPrivileges;
import io.millrace.kafka.InternalTopics;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.common.acl.AclOperation;

/** What a project's privileges on relations mean for topics. A topic needs the privilege on each relation whose rows it has. */
public final class TopicPrivileges {
    /** Tells the feeds of one table apart. */
    private static final Pattern FEED_SUFFIX = Pattern.compile("\\.\\p{XDigit}{8}$");

    /** They describe tables and events, as PostgreSQL's catalog does for every role. */
    private static final Set<String> CATALOGS = Set.of(InternalTopics.TABLES, InternalTopics.SCHEMAS);

    private TopicPrivileges() {}

    /** A user cannot have the privileges of tokens by being named like their role. */
    public static String granteeOf(String user) {
        return user.equals(RowPolicy.TOKENS) ? RowPolicy.PUBLIC : user;
    }

    /** Whether the topic has the rows of a served table, or what else a replica needs to answer as its leader does. */
    public static boolean isForReplicas(Privileges project, Set<String> withheld, String topic) {
        return holdsTable(project, topic)
                || withheld.contains(topic)
                || Set.of(
                                InternalTopics.TABLES,
                                InternalTopics.IMAGES,
                                InternalTopics.DEAD_LETTERS,
                                InternalTopics.ALERTS)
                        .contains(topic);
    }

    /**
     * Reading needs {@code SELECT} and {@code HISTORY}, since a topic keeps deleted rows and removed columns. Writing and creating need {@code INSERT}.
     * Privileges say nothing about other operations.
     */
    public static Permission of(Privileges project, String user, AclOperation operation, String topic) {
        String grantee = granteeOf(user);
        if (operation == AclOperation.WRITE || operation == AclOperation.CREATE) {
            return topic.equals(InternalTopics.READ_REQUESTS)
                    ? ifOpenByDefault(project)
                    : ofOwners(project, topic, each -> each.of(grantee, Privilege.INSERT));
        } else if (operation != AclOperation.READ) {
            return Permission.DEFAULT;
        }
        Permission both = reading(project, grantee, topic, each -> each.ofHistory(grantee));
        // An ACL on the topic of a served table stands for SELECT alone.
        return holdsTable(project, TopicRules.originalOf(topic))
                        && !reading(project, grantee, topic, each -> each.of(grantee, Privilege.HISTORY))
                                .isHeld()
                ? Permission.REVOKED
                : both;
    }

    /** For reading the present rows of a relation from its topic. */
    public static Permission ofRows(Privileges project, String user, String topic) {
        String grantee = granteeOf(user);
        return reading(project, grantee, topic, each -> each.of(grantee, Privilege.SELECT));
    }

    private static boolean holdsTable(Privileges project, String topic) {
        return topic.startsWith(InternalTopics.SERVED_PREFIX)
                || project.servedTopics().contains(topic);
    }

    private static Permission reading(
            Privileges project, String grantee, String topic, Function<RelationPrivileges, Permission> needed) {
        if (CATALOGS.contains(topic)) {
            return Permission.DEFAULT;
        } else if (topic.equals(InternalTopics.IMAGES)) {
            return ifOpenByDefault(project); // it has the SQL of views and functions
        } else if (TopicRules.isMixed(topic)) {
            return ifReadsAll(project, grantee);
        }
        String original = TopicRules.originalOf(topic);
        if (ownersOf(project, original).isEmpty()) {
            if (isListed(project, original)) {
                return Permission.NONE;
            } else if (original.startsWith(InternalTopics.FEED_PREFIX)) {
                // A feed keeps the name of the first table that has read it, so this one may be that of any source.
                return ifReadsAll(project, grantee);
            }
        }
        return ofOwners(project, original, needed);
    }

    private static Permission ifOpenByDefault(Privileges project) {
        return project.ofOthers().of(RowPolicy.PUBLIC, Privilege.SELECT).isHeld()
                ? Permission.DEFAULT
                : Permission.NONE;
    }

    private static Permission ifReadsAll(Privileges project, String grantee) {
        return project.permitsReadingAll(grantee) ? Permission.DEFAULT : Permission.NONE;
    }

    /** A topic of no relation has the default privileges, which lift none of its ACLs. */
    private static Permission ofOwners(
            Privileges project, String topic, Function<RelationPrivileges, Permission> needed) {
        return ownersOf(project, topic).stream()
                .map(project::of)
                .map(needed)
                .reduce(Permission::and)
                .orElseGet(() -> needed.apply(project.ofOthers()).isHeld() ? Permission.DEFAULT : Permission.BY_ACL);
    }

    private static String withoutFeedSuffix(String topic) {
        return topic.startsWith(InternalTopics.FEED_PREFIX)
                ? FEED_SUFFIX.matcher(topic).replaceFirst("")
                : topic;
    }

    private static boolean isListed(Privileges project, String topic) {
        return project.topics().containsKey(topic) || project.topics().containsKey(withoutFeedSuffix(topic));
    }

    private static Set<String> ownersOf(Privileges project, String topic) {
        boolean isFeed = topic.startsWith(InternalTopics.FEED_PREFIX);
        String plain = withoutFeedSuffix(topic);
        Set<String> owners = new HashSet<>(project.topics().getOrDefault(topic, Set.of()));
        owners.addAll(project.topics().getOrDefault(plain, Set.of()));
        project.topicPatterns().forEach((pattern, relations) -> {
            if (matches(pattern, topic)) {
                owners.addAll(relations);
            }
        });
        String namesake = isFeed
                ? plain.substring(InternalTopics.FEED_PREFIX.length())
                : topic.startsWith(InternalTopics.SERVED_PREFIX)
                        ? topic.substring(InternalTopics.SERVED_PREFIX.length())
                        : null;
        if (namesake != null && (project.relations().containsKey(namesake) || (!isFeed && !isListed(project, topic)))) {
            owners.add(namesake);
        }
        return owners;
    }

    /** A source with a malformed pattern reads nothing. */
    private static boolean matches(String pattern, String topic) {
        try {
            return Pattern.matches(pattern, topic);
        } catch (PatternSyntaxException e) {
            return false;
        }
    }
}
