package io.millrace.serve.http;

import io.javalin.http.Context;
import io.millrace.access.Access;
import io.millrace.access.Rights;
import io.millrace.access.Role;
import io.millrace.access.User;
import io.millrace.serve.alert.Alerting;
import io.millrace.serve.log.DeadLetters;
import io.millrace.serve.log.LogAnswers;
import io.millrace.serve.log.LogClients;
import io.millrace.serve.log.LogUnavailableException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Lets a user do with a topic over HTTP what the broker would let them do: what their role is for, and of that what Kafka's own rules
 * leave them. The broker cannot judge it, since this process reads and writes in its own name.
 */
final class TopicRights {
    /** They hold pieces of other topics, and have routes that give each user their part. */
    private static final Set<String> FOR_OPERATORS = Set.of(Alerting.TOPIC, DeadLetters.TOPIC);

    /** The rows of a served table in another version of its pipeline. */
    private static final Pattern VERSION_OF = Pattern.compile("^millrace\\.version\\.[^.]+\\.");

    private final @Nullable Access access;
    private final LogClients clients;

    TopicRights(@Nullable Access access, LogClients clients) {
        this.access = access;
        this.clients = clients;
    }

    /** For one request, and its thread. */
    Predicate<String> readable(Context context) {
        return allowed(context, AclOperation.READ);
    }

    /** @throws ApiException if the caller may not */
    void require(Context context, AclOperation operation, String topic) {
        if (!allowed(context, operation).test(topic)) {
            throw new ApiException(
                    403,
                    "not_allowed",
                    Caller.of(context).user() + " may not " + operation.name().toLowerCase(Locale.ROOT) + " topic '"
                            + topic + "'.",
                    "It is for the role operate, or for those whom its rules in Kafka name.");
        }
    }

    private Predicate<String> allowed(Context context, AclOperation operation) {
        Caller caller = Caller.of(context);
        if (access == null || caller.user() == null) {
            return topic -> true;
        }
        Role role = access.users().find(caller.user()).map(User::role).orElse(null);
        if (role == null || role == Role.OPERATE) {
            return topic -> role != null;
        }
        Collection<AclBinding> rules = rules();
        Map<String, Boolean> judged = new HashMap<>();
        return asked -> judged.computeIfAbsent(
                asked,
                topic -> !FOR_OPERATORS.contains(topic)
                        && role.includes(Rights.ofBroker(operation, ResourceType.TOPIC, topic))
                        && permit(rules, caller, operation, topic)
                        && permit(
                                rules,
                                caller,
                                operation,
                                VERSION_OF.matcher(topic).replaceFirst("")));
    }

    private Collection<AclBinding> rules() {
        try {
            return LogAnswers.await(
                    clients.admin().describeAcls(AclBindingFilter.ANY).values(), "say who may use its topics");
        } catch (LogUnavailableException e) {
            if (e.getCause() instanceof SecurityDisabledException) {
                return List.of();
            }
            throw e;
        }
    }

    /** A topic without rules is for all; else one has to allow it, and none may deny it. */
    private static boolean permit(Collection<AclBinding> rules, Caller caller, AclOperation operation, String topic) {
        ResourcePatternFilter filter = new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.MATCH);
        List<AccessControlEntry> ofTopic = rules.stream()
                .filter(rule -> filter.matches(rule.pattern()))
                .map(AclBinding::entry)
                .toList();
        String host = caller.address().replaceAll("[\\[\\]]", "");
        Set<AclPermissionType> said = ofTopic.stream()
                .filter(rule -> List.of("User:*", "User:" + caller.user()).contains(rule.principal()))
                .filter(rule -> List.of("*", host).contains(rule.host()))
                .filter(rule -> List.of(AclOperation.ALL, operation).contains(rule.operation()))
                .map(AccessControlEntry::permissionType)
                .collect(Collectors.toSet());
        return ofTopic.isEmpty() || said.equals(Set.of(AclPermissionType.ALLOW));
    }
}
