package io.millrace.access;

import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.Permission;
import io.millrace.base.privileges.Privilege;
import io.millrace.base.privileges.Privileges;
import io.millrace.kafka.InternalTopics;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.common.acl.AclOperation;

/** What a project's privileges on relations mean for topics. A topic needs the privilege on each relation whose rows it has. */
public final class TopicPrivileges {
    /** Tells the feeds of one table apart. */
    private static final Pattern FEED_SUFFIX = Pattern.compile("\\.\\p{XDigit}{8}$");

    private TopicPrivileges() {}

    /** A user cannot have the privileges of tokens by being named like their role. */
    public static String granteeOf(String user) {
        return user.equals(RowPolicy.TOKENS) ? RowPolicy.PUBLIC : user;
    }

    /** Whether the topic has the rows of a served table, or what else a replica needs to answer as its leader does. */
    public static boolean isForReplicas(Privileges project, Set<String> withheld, String topic) {
        return topic.startsWith(InternalTopics.SERVED_PREFIX)
                || project.servedTopics().contains(topic)
                || withheld.contains(topic)
                || Set.of(
                                InternalTopics.TABLES,
                                InternalTopics.IMAGES,
                                InternalTopics.DEAD_LETTERS,
                                InternalTopics.ALERTS)
                        .contains(topic);
    }

    /** Reading needs {@code SELECT}, and writing {@code INSERT}. Privileges say nothing about other operations. */
    public static Permission of(Privileges project, String user, AclOperation operation, String topic) {
        if (project.equals(Privileges.OPEN)) {
            return Permission.DEFAULT;
        } else if (operation == AclOperation.WRITE) {
            return topic.equals(InternalTopics.READ_REQUESTS)
                    ? unlessClosed(project)
                    : ofOwners(project, granteeOf(user), Privilege.INSERT, topic);
        } else if (operation != AclOperation.READ) {
            return Permission.DEFAULT;
        } else if (topic.equals(InternalTopics.IMAGES)) {
            return unlessClosed(project); // it has the SQL of views and functions
        }
        return TopicRules.isMixed(topic)
                ? ifReadsAll(project, granteeOf(user))
                : ofOwners(project, granteeOf(user), Privilege.SELECT, TopicRules.originalOf(topic));
    }

    private static Permission unlessClosed(Privileges project) {
        return project.closesByDefault() ? Permission.NONE : Permission.DEFAULT;
    }

    private static Permission ifReadsAll(Privileges project, String grantee) {
        return project.permitsReadingAll(grantee) ? Permission.DEFAULT : Permission.NONE;
    }

    private static Permission ofOwners(Privileges project, String grantee, Privilege privilege, String topic) {
        boolean isFeed = topic.startsWith(InternalTopics.FEED_PREFIX);
        String plain = isFeed ? FEED_SUFFIX.matcher(topic).replaceFirst("") : topic;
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
        boolean isListed =
                project.topics().containsKey(topic) || project.topics().containsKey(plain);
        if (namesake != null && (project.relations().containsKey(namesake) || (!isFeed && !isListed))) {
            owners.add(namesake);
        }
        if (owners.isEmpty() && privilege == Privilege.SELECT) {
            // A feed keeps the name of the first table that has read it, so this one may be that of any source.
            return isListed ? Permission.NONE : isFeed ? ifReadsAll(project, grantee) : Permission.DEFAULT;
        }
        return owners.stream()
                .map(owner -> project.of(owner).of(grantee, privilege))
                .reduce(Permission::and)
                .orElse(Permission.DEFAULT);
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
