package io.millrace.serve.rights;

import io.millrace.access.Claims;
import io.millrace.access.Rights;
import io.millrace.access.Role;
import io.millrace.access.TopicRules;
import io.millrace.base.RowPolicy;
import io.millrace.kafka.InternalTopics;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.TableDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** What one client may do with topics and tables at one moment. For one thread; ask {@link BrokerAcls} again to see changes. */
public final class UserRights {
    /** Of the role {@code operate}, and of clients that need no login. */
    public static final UserRights ALL = new UserRights(
            new PolicyReader("", null), Role.OPERATE, "", new TopicRules(List.of()), true, RowPolicies.NONE);

    private final String user;
    private final PolicyReader reader;
    private final RowPolicies policies;
    private final @Nullable Role role;
    private final String host;
    private final TopicRules rules;
    private final boolean isOwnBroker;
    private final Map<String, Boolean> readable = new HashMap<>();
    private @Nullable Boolean readsAll;

    /** @param role null if the user has been removed, and for a token */
    UserRights(
            PolicyReader reader,
            @Nullable Role role,
            String host,
            TopicRules rules,
            boolean isOwnBroker,
            RowPolicies policies) {
        this.reader = reader;
        this.policies = policies;
        this.user = Objects.requireNonNullElse(reader.user(), "The token");
        this.role = role;
        this.host = host;
        this.rules = rules;
        this.isOwnBroker = isOwnBroker;
    }

    /** A token has no rights besides those that policies give it. */
    public static UserRights ofToken(Claims claims, RowPolicies policies) {
        return new UserRights(new PolicyReader(null, claims), null, "", new TopicRules(List.of()), true, policies);
    }

    public String user() {
        return user;
    }

    public boolean isOperator() {
        return role == Role.OPERATE;
    }

    /** The same answer as the broker would give. */
    public boolean may(AclOperation operation, String topic) {
        return (operation != AclOperation.READ || !TopicRules.reveals(topic, policies.topics()))
                && isGranted(operation, topic);
    }

    private boolean isGranted(AclOperation operation, String topic) {
        return isOperator()
                || (role != null
                        && role.includes(Rights.ofBroker(operation, ResourceType.TOPIC, topic))
                        && rules.permits(user, host, operation, topic)
                        && (!TopicRules.holdsCopies(topic) || rules.permitsOriginals(user, host, topic)));
    }

    public boolean mayRead(String topic) {
        return isOperator() || readable.computeIfAbsent(topic, asked -> may(AclOperation.READ, asked));
    }

    /**
     * Whether the client may read all rows. A table has the rights of its topic. On somebody else's broker, ACLs that allow a range of topics are how this process got its own
     * access, and say nothing about its users.
     */
    public boolean mayRead(TableDescriptor table) {
        return !hasPolicies(table) && mayReadTableOf(table.topic());
    }

    /** Whether row policies decide what the client gets of a table. */
    public boolean hasPolicies(TableDescriptor table) {
        return reader.claims() != null || policies.byTable().containsKey(table.name());
    }

    /** For routes that can filter: the rows that the client may read; null if it may not read the table. */
    public @Nullable RowCondition rowsOf(TableDescriptor table) {
        List<RowPolicy> own = policies.byTable().get(table.name());
        if (own == null) {
            return mayRead(table) ? RowCondition.ALL : null;
        }
        return reader.claims() != null
                        || isGranted(AclOperation.READ, table.topic())
                        || isOpenOnOtherBroker(table.topic())
                ? reader.rowsOf(table, own)
                : null;
    }

    /** Why a table that {@link #hasPolicies} may be refused. */
    public static String hintForPolicies() {
        return "A table with row-level security can only be read, through a valid policy for this reader, on a route that filters rows.";
    }

    /** The same, by the table's topic. */
    public boolean mayReadTableOf(String topic) {
        return mayRead(topic) || (!policies.topics().contains(topic) && isOpenOnOtherBroker(topic));
    }

    private boolean isOpenOnOtherBroker(String topic) {
        return role != null && !isOwnBroker && !rules.singlesOut(topic);
    }

    /** Whether the client may see data of which it is not known what topic it came from. */
    public boolean mayReadAll() {
        if (isOperator()) {
            return true;
        }
        Boolean known = readsAll;
        if (known == null) {
            known = role != null && policies.topics().isEmpty() && rules.permitsReadingAll(user, host);
            readsAll = known;
        }
        return known;
    }

    /** @param isEventOfTopic false for a computed or refused row, whose origin only names a table or a destination */
    public boolean mayReadLetter(String origin, boolean isEventOfTopic) {
        if (isOperator()) {
            return true;
        }
        return isEventOfTopic
                ? mayRead(origin) && rules.permits(user, host, AclOperation.READ, InternalTopics.DEAD_LETTERS)
                : mayReadAll();
    }
}
