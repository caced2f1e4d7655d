package io.millrace.serve.rights;

import io.millrace.access.Claims;
import io.millrace.access.Rights;
import io.millrace.access.Role;
import io.millrace.access.TopicPrivileges;
import io.millrace.access.TopicRules;
import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.Permission;
import io.millrace.base.privileges.Privilege;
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
import java.util.Set;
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
    private final String grantee;
    private final @Nullable Role role;
    private final String host;
    private final TopicRules rules;
    private final boolean isOwnBroker;
    /** By relation, what a granted view lets one statement read. */
    private final Map<String, Permission> throughViews = new HashMap<>();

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
        this.grantee = reader.user() == null ? RowPolicy.TOKENS : TopicPrivileges.granteeOf(user);
        this.role = role;
        this.host = host;
        this.rules = rules;
        this.isOwnBroker = isOwnBroker;
    }

    /** A token reads only tables with policies, and needs {@code SELECT} on them too. */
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

    /** A user with the role {@code read}, on a broker without ACLs: only the project decides what it reads. */
    public static UserRights ofReader(String user, ServedTables tables) {
        return new UserRights(
                PolicyReader.ofUser(user),
                Role.READ,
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

    /** Null if the user has been removed, and for a token. */
    public @Nullable Role role() {
        return role;
    }

    /** What the project says about a relation. Operators are not subject to it. */
    public Permission permission(String relation, Privilege privilege) {
        if (role == Role.MONITOR || (role == null && reader.user() != null)) {
            return Permission.REVOKED;
        }
        Permission own = policies.privileges().of(relation).of(grantee, privilege);
        return privilege == Privilege.SELECT ? own.or(throughViews.getOrDefault(relation, Permission.NONE)) : own;
    }

    /** Whether the project lets the client do this. For a served table, {@link #mayKnowOf} also asks its ACLs. */
    public boolean has(String relation, Privilege privilege) {
        return isOperator() || permission(relation, privilege).isHeld();
    }

    /**
     * The rights for a statement that reads plain views. As in PostgreSQL, a view that has been granted needs no privileges on the relations behind it. Their
     * policies still apply.
     */
    public UserRights through(ViewReads reads) {
        if (isOperator()) {
            return this;
        }
        Map<String, Permission> lent = new HashMap<>();
        reads.named().forEach(name -> follow(reads, name, throughViews.getOrDefault(name, Permission.NONE), lent));
        UserRights wider = new UserRights(reader, role, host, rules, isOwnBroker, policies, evaluator);
        wider.throughViews.putAll(lent);
        return wider;
    }

    /** A relation that is reached in several ways gets the least of them. */
    private void follow(ViewReads reads, String relation, Permission given, Map<String, Permission> lent) {
        Permission before = lent.get(relation);
        Permission least = before == null ? given : before.and(given);
        if (!least.equals(before)) {
            lent.put(relation, least);
            Permission own = permission(relation, Privilege.SELECT);
            Permission passed = own.isExplicit() ? new Permission(own.level(), false).or(least) : least;
            reads.inputs().getOrDefault(relation, Set.of()).forEach(input -> follow(reads, input, passed, lent));
        }
    }

    /** The same answer as the broker would give. */
    public boolean may(AclOperation operation, String topic) {
        return (operation != AclOperation.READ || !TopicRules.reveals(topic, policies.topics()))
                && isGranted(operation, topic, TopicPrivileges.of(policies.privileges(), user, operation, topic));
    }

    private boolean isGranted(AclOperation operation, String topic, Permission project) {
        return isOperator()
                || (role != null
                        && role != Role.MONITOR
                        && role.includes(Rights.ofBroker(operation, ResourceType.TOPIC, topic))
                        && rules.permits(user, host, operation, topic, project)
                        && (!TopicRules.holdsCopies(topic) || rules.permitsOriginals(user, host, topic)));
    }

    public boolean mayRead(String topic) {
        return isOperator() || readable.computeIfAbsent(topic, asked -> may(AclOperation.READ, asked));
    }

    /**
     * Whether the client may read all rows. On somebody else's broker, ACLs that allow a range of topics are how this process got its own access, and say
     * nothing about its users.
     */
    public boolean mayRead(TableDescriptor table) {
        return isOperator()
                || (!hasPolicies(table) && !TopicRules.reveals(table.topic(), policies.topics()) && isGranted(table));
    }

    /** Whether the client may see the table's name, pipeline and metrics. That takes no policy, so it says nothing about rows. */
    public boolean mayKnowOf(TableDescriptor table) {
        return role == Role.MONITOR || isGranted(table);
    }

    private boolean isGranted(TableDescriptor table) {
        Permission project = permission(table.name(), Privilege.SELECT);
        return reader.user() == null ? project.isHeld() : mayReadAs(project, table.topic());
    }

    private boolean mayReadAs(Permission project, String topic) {
        return isGranted(AclOperation.READ, topic, project) || (project.isHeld() && isOpenOnOtherBroker(topic));
    }

    /** Whether the client may read a topic of a source on which it has this permission. */
    public boolean mayReadSource(String topic, Permission project) {
        return project.isHeld()
                && !TopicRules.reveals(topic, policies.topics())
                && isGranted(
                        AclOperation.READ,
                        topic,
                        project.isExplicit() ? project : TopicPrivileges.ofRows(policies.privileges(), user, topic));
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
        return isGranted(table) && !own.stream().allMatch(RowPolicy::restrictive) ? own : null;
    }

    /** What to do about a table that has been refused. */
    public String hintFor(TableDescriptor table) {
        return hasPolicies(table) && isGranted(table) ? hintForPolicies() : hintForGrant(table.name());
    }

    public String hintForGrant(String relation) {
        return hintForGrant(relation, Privilege.SELECT);
    }

    public String hintForGrant(String relation, Privilege privilege) {
        if (role == Role.MONITOR) {
            return "The role monitor reads no rows.";
        }
        boolean lacksSchema = policies.privileges().of(relation).effective().levelOf(grantee, Privilege.USAGE)
                == Permission.Level.NONE;
        return "An operator can allow it with GRANT " + privilege + " ON " + relation + " TO " + grantee
                + (lacksSchema ? ", and GRANT USAGE on its schema." : ".");
    }

    /** Why a table that {@link #hasPolicies} may be refused. */
    public static String hintForPolicies() {
        return "A table with row-level security can only be read, through a valid policy for this reader, on a route that filters rows.";
    }

    /** The same, by the table's topic. */
    public boolean mayReadTableOf(String topic) {
        return isOperator()
                || (!TopicRules.reveals(topic, policies.topics())
                        && mayReadAs(TopicPrivileges.ofRows(policies.privileges(), user, topic), topic));
    }

    /** The same for a table that a plain view reads under this name. */
    public boolean mayReadTableOf(String topic, String name) {
        Permission project = permission(name, Privilege.SELECT);
        return project.isExplicit()
                ? !TopicRules.reveals(topic, policies.topics()) && mayReadAs(project, topic)
                : project.isHeld() && mayReadTableOf(topic);
    }

    private boolean isOpenOnOtherBroker(String topic) {
        return role != null && role != Role.MONITOR && !isOwnBroker && !rules.singlesOut(topic);
    }

    /** Whether the client may see data of which it is not known what topic it came from. */
    public boolean mayReadAll() {
        if (isOperator()) {
            return true;
        }
        Boolean known = readsAll;
        if (known == null) {
            known = role != null
                    && role != Role.MONITOR
                    && policies.topics().isEmpty()
                    && policies.privileges().permitsReadingAll(grantee)
                    && rules.permitsReadingAll(user, host);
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
