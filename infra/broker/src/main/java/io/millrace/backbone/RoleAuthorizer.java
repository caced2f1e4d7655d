package io.millrace.backbone;

import static org.apache.kafka.server.authorizer.AuthorizationResult.ALLOWED;
import static org.apache.kafka.server.authorizer.AuthorizationResult.DENIED;

import io.millrace.access.Audit;
import io.millrace.access.AuditEntry;
import io.millrace.access.Rights;
import io.millrace.access.Role;
import io.millrace.access.TopicPrivileges;
import io.millrace.access.TopicRules;
import io.millrace.access.User;
import io.millrace.access.Users;
import io.millrace.base.privileges.Permission;
import io.millrace.base.privileges.Privileges;
import io.millrace.kafka.InternalTopics;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.jspecify.annotations.Nullable;

/**
 * Lets users do what their role is for, and of that what the project's privileges and Kafka's own rules (ACLs) leave them. Kafka makes it by its name.
 *
 * <p>Requests to change something reach the controller by way of the broker, so where one has come in says nothing there; its
 * principal does. Whoever has not logged in came by the loopback addresses, and no user can be called as Kafka calls those.
 */
public final class RoleAuthorizer extends StandardAuthorizer {
    private static final Set<AclOperation> CHANGES =
            EnumSet.of(AclOperation.CREATE, AclOperation.DELETE, AclOperation.ALTER, AclOperation.ALTER_CONFIGS);

    private static final Set<AclOperation> DESCRIBING =
            EnumSet.of(AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS);

    private @Nullable Users users;
    private @Nullable RequestGate gate;
    private Supplier<Set<String>> withheld = Set::of;
    private Supplier<Privileges> privileges = () -> Privileges.CLOSED;

    @Override
    public void configure(Map<String, ?> settings) {
        users = OutsideSettings.access(settings).usersOfBroker();
        withheld = OutsideSettings.access(settings)::withheldTopics;
        privileges = OutsideSettings.access(settings)::privileges;
        gate = RequestGate.of(settings);
        super.configure(settings);
    }

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext request, List<Action> actions) {
        Role role = role(request);
        List<AuthorizationResult> results = actions.stream()
                .map(action -> CHANGES.contains(action.operation())
                        ? authorizeChange(request, role, action)
                        : authorize(request, role, action))
                .toList();
        if (results.contains(ALLOWED)) {
            Objects.requireNonNull(gate)
                    .pass(
                            request,
                            actions,
                            IntStream.range(0, actions.size())
                                    .filter(i -> results.get(i) == ALLOWED)
                                    .mapToObj(actions::get)
                                    .toList());
        }
        return results;
    }

    private AuthorizationResult authorizeChange(
            AuthorizableRequestContext request, @Nullable Role role, Action action) {
        ResourcePattern resource = action.resourcePattern();
        boolean isOfAllTopics = resource.resourceType() == ResourceType.CLUSTER
                && (action.operation() == AclOperation.CREATE || action.operation() == AclOperation.DELETE);
        if (isOfAllTopics) {
            return DENIED; // Kafka then asks for each topic, by its name
        }
        AuthorizationResult result = authorize(request, role, action);
        boolean isLocal = request.principal().equals(KafkaPrincipal.ANONYMOUS);
        ApiKeys api = ApiKeys.forId(request.requestType());
        // The broker sends itself cluster actions, such as the markers of each transaction.
        boolean isOurs = isLocal
                && (api.clusterAction
                        || (action.operation() == AclOperation.CREATE && Rights.isInternal(resource.name())));
        // Else a client only asks what it might do.
        boolean isMeant = result == ALLOWED ? action.logIfAllowed() : action.logIfDenied();
        if (isMeant && !isOurs) {
            Audit.record(new AuditEntry(
                    isLocal ? null : request.principal().getName(),
                    request.clientAddress().getHostAddress(),
                    "kafka",
                    action.operation().name(),
                    resource.resourceType().name().toLowerCase(Locale.ROOT) + " " + resource.name(),
                    result == ALLOWED,
                    api.name));
        }
        return result;
    }

    private AuthorizationResult authorize(AuthorizableRequestContext request, @Nullable Role role, Action action) {
        if (role == Role.OPERATE) {
            return ALLOWED;
        }
        Role needed = Rights.ofBroker(
                action.operation(),
                action.resourcePattern().resourceType(),
                action.resourcePattern().name());
        if (role == null || !role.includes(needed)) {
            return DENIED;
        } else if (action.resourcePattern().resourceType() != ResourceType.TOPIC) {
            return super.authorize(request, List.of(action)).get(0);
        }
        return mayUseTopic(request, role, action) ? ALLOWED : DENIED;
    }

    private boolean mayUseTopic(AuthorizableRequestContext request, Role role, Action action) {
        String user = request.principal().getName();
        String topic = action.resourcePattern().name();
        AclOperation operation = action.operation();
        Privileges project = privileges.get();
        if (role == Role.REPLICA
                && (topic.equals(InternalTopics.READ_REQUESTS)
                        || TopicPrivileges.isForReplicas(project, withheld.get(), topic))) {
            return permits(request, AclOperation.READ, topic, new Permission(Permission.Level.NAMED, false));
        } else if ((role == Role.MONITOR && !DESCRIBING.contains(operation)) || !mayReadOriginals(request, action)) {
            return false;
        }
        Permission permission = TopicPrivileges.of(project, user, operation, topic);
        if (permission.equals(Permission.BY_ACL)
                || (operation == AclOperation.READ && !permission.equals(Permission.DEFAULT))) {
            return permits(request, operation, topic, permission);
        } else if (permission.isHeld()
                && super.authorize(request, List.of(action)).get(0) == ALLOWED) {
            return true;
        }
        // A consumer describes a topic before it reads it.
        return operation == AclOperation.DESCRIBE
                && permits(
                        request, AclOperation.READ, topic, TopicPrivileges.of(project, user, AclOperation.READ, topic));
    }

    private boolean permits(
            AuthorizableRequestContext request, AclOperation operation, String topic, Permission permission) {
        return new TopicRules(acls(AclBindingFilter.ANY))
                .permits(
                        request.principal().getName(),
                        request.clientAddress().getHostAddress(),
                        operation,
                        topic,
                        permission);
    }

    /** Some of Millrace's topics hold copies of other topics' events. */
    private boolean mayReadOriginals(AuthorizableRequestContext request, Action action) {
        String topic = action.resourcePattern().name();
        if (action.operation() == AclOperation.READ
                && action.resourcePattern().resourceType() == ResourceType.TOPIC
                && TopicRules.reveals(topic, withheld.get())) {
            return false;
        }
        return action.operation() != AclOperation.READ
                || !TopicRules.holdsCopies(topic)
                || new TopicRules(acls(AclBindingFilter.ANY))
                        .permitsOriginals(
                                request.principal().getName(),
                                request.clientAddress().getHostAddress(),
                                topic);
    }

    /** Whether there may be anything of a kind on which somebody may do this; each thing is asked about later. */
    @Override
    public AuthorizationResult authorizeByResourceType(
            AuthorizableRequestContext request, AclOperation operation, ResourceType type) {
        Role role = role(request);
        return role != null && role.includes(Rights.ofBroker(operation, type, "")) ? ALLOWED : DENIED;
    }

    /** As the list of users has it by now: a connection that is open already may do no more than a new one. */
    private @Nullable Role role(AuthorizableRequestContext request) {
        KafkaPrincipal principal = request.principal();
        if (principal.equals(KafkaPrincipal.ANONYMOUS)) {
            return Role.OPERATE;
        }
        Optional<User> user = users == null ? Optional.empty() : users.find(principal.getName());
        return user.map(User::role).orElse(null);
    }
}
