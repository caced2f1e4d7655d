package io.millrace.serve.rights;

import io.millrace.access.Claims;
import io.millrace.access.Rights;
import io.millrace.access.Role;
import io.millrace.access.TopicRules;
import io.millrace.base.RowPolicy;
import io.millrace.kafka.InternalTopics;
import io.millrace.serve.table.PermittedRows;
import io.millrace.serve.table.PolicyEvaluator;
import io.millrace.serve.table.PolicyReader;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.ServedTables;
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
            PolicyReader.ofUser(""),
            Role.OPERATE,
            "",
            new TopicRules(List.of()),
            true,
            RowPolicies.NONE,
            PolicyEvaluator.NONE);

    private final String user;
    private final PolicyReader reader;
    private final RowPolicies policies;
    private final PolicyEvaluator evaluator;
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
            RowPolicies policies,
            PolicyEvaluator evaluator) {
        this.evaluator = evaluator;
        this.reader = reader;
        this.policies = policies;
        this.user = Objects.requireNonNullElse(reader.user(), "The token");
        this.role = role;
        this.host = host;
        this.rules = rules;
        this.isOwnBroker = isOwnBroker;
    }

    /** A token has no rights besides those that policies give it. */
    public static UserRights ofToken(Claims claims, ServedTables tables) {
        return new UserRights(
                PolicyReader.ofToken(claims.values()),
                null,
                "",
                new TopicRules(List.of()),
                true,
                tables.policies(),
                tables.policyEvaluator());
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
        List<RowPolicy> own = policiesOf(table);
        if (own == null || own.isEmpty()) {
            return own == null ? null : RowCondition.ALL;
        }
        PermittedRows rows = evaluator.rowsOf(table, reader);
        return rows == null ? null : RowCondition.of(rows);
    }

    /** The policies under which the client reads a table: none if it gets all rows, and null if it may not read the table. It evaluates nothing. */
    public @Nullable List<RowPolicy> policiesOf(TableDescriptor table) {
        List<RowPolicy> own = policies.of(table.name(), reader);
        if (own == null) {
            return mayRead(table) ? List.of() : null;
        }
        boolean isGranted = reader.user() == null
                || isGranted(AclOperation.READ, table.topic())
                || isOpenOnOtherBroker(table.topic());
        return isGranted && !own.stream().allMatch(RowPolicy::restrictive) ? own : null;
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
