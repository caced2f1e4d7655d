package io.millrace.serve.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.javalin.http.Context;
import io.millrace.access.Access;
import io.millrace.access.Claims;
import io.millrace.base.Json;
import io.millrace.base.privileges.Privilege;
import io.millrace.data.MillraceException;
import io.millrace.serve.alert.Alerting;
import io.millrace.serve.log.DeadLetters;
import io.millrace.serve.pipeline.StatusSampler;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * Lets a user do with a topic or table over HTTP what the broker would let them do: what their role is for, and of that what Kafka's own
 * rules leave them. The broker cannot judge it, since this process reads and writes in its own name.
 */
final class TopicRights {
    /** They hold pieces of other topics, and have routes that give each user their part. */
    private static final Set<String> FOR_OPERATORS = Set.of(Alerting.TOPIC, DeadLetters.TOPIC);

    private static final String WITHHELD =
            "The reason is hidden, because it may quote a topic that you may not read. An operator can see it.";

    private final @Nullable Access access;
    private final BrokerAcls acls;
    private final ServedTables tables;
    private final StatusSampler sampler;

    TopicRights(@Nullable Access access, BrokerAcls acls, ServedTables tables, StatusSampler sampler) {
        this.tables = tables;
        this.sampler = sampler;
        this.access = access;
        this.acls = acls;
    }

    /** For one request, and its thread. */
    UserRights of(Context context) {
        return following(context).get();
    }

    /** For a stream: the caller's rights at the time of each call. */
    Supplier<UserRights> following(Context context) {
        Caller caller = Caller.of(context);
        Claims claims = caller.claims();
        return () ->
                claims != null ? UserRights.ofToken(claims, tables) : acls.of(access, caller.user(), caller.address());
    }

    /** For one request, and its thread. */
    Predicate<String> readable(Context context) {
        UserRights rights = of(context);
        return topic -> rights.isOperator() || (!FOR_OPERATORS.contains(topic) && rights.mayRead(topic));
    }

    /** @throws ApiException if the caller may not */
    void require(Context context, AclOperation operation, String topic) {
        UserRights rights = of(context);
        if (!rights.isOperator() && (FOR_OPERATORS.contains(topic) || !rights.may(operation, topic))) {
            throw new ApiException(
                    403,
                    "not_allowed",
                    rights.user() + " may not " + operation.name().toLowerCase(Locale.ROOT) + " topic '" + topic + "'.",
                    "An operator can allow it with GRANT "
                            + (operation == AclOperation.READ ? "SELECT, HISTORY" : "INSERT")
                            + " on the relations of the topic, or with a Kafka ACL if it belongs to none.");
        }
    }

    /** @throws ApiException if the caller may not read all rows of the table */
    void require(Context context, TableDescriptor table) {
        UserRights rights = of(context);
        if (!rights.mayRead(table)) {
            throw refusal(rights, table);
        }
    }

    /** @throws ApiException if the caller may read only the present rows of the table */
    void requireHistory(Context context, TableDescriptor table) {
        UserRights rights = of(context);
        if (!rights.has(table.name(), Privilege.HISTORY)) {
            throw new ApiException(
                    403,
                    "not_allowed",
                    rights.user() + " may not read the history of table '" + table.name() + "'.",
                    rights.hintForGrant(table.name(), Privilege.HISTORY));
        }
    }

    /** @throws ApiException if the caller may not read the table at all */
    RowCondition rowsOf(Context context, TableDescriptor table) {
        UserRights rights = of(context);
        RowCondition rows;
        try {
            rows = rights.rowsOf(table);
        } catch (MillraceException e) { // the tables that a policy reads are still loading, or too large
            throw new ApiException(503, "read_unavailable", String.valueOf(e.getMessage()), String.valueOf(e.hint()));
        }
        if (rows == null) {
            throw refusal(rights, table);
        }
        return rows;
    }

    private static ApiException refusal(UserRights rights, TableDescriptor table) {
        return refusal(rights, table.name(), rights.hintFor(table));
    }

    static ApiException refusal(UserRights rights, String table, String hint) {
        return new ApiException(403, "not_allowed", rights.user() + " may not read table '" + table + "'.", hint);
    }

    HiddenNames hiddenFrom(UserRights rights) {
        if (rights.mayReadAll()) {
            return HiddenNames.NONE;
        }
        List<String> hidden = tables.all().stream()
                .map(ServedTable::descriptor)
                .filter(table -> !rights.mayKnowOf(table))
                .map(TableDescriptor::name)
                .toList();
        return new HiddenNames(hidden, sampler.newest().pipelines());
    }

    /** An answer about the project, without the {@link HiddenNames}. */
    Object withholdNames(UserRights rights, Object answer) {
        HiddenNames hidden = hiddenFrom(rights);
        if (hidden.isEmpty()) {
            return answer;
        }
        JsonNode tree = Json.mapper().valueToTree(answer);
        hidden.removeFrom(tree);
        return tree;
    }

    /** The same, and without the texts of pipelines' problems unless the caller may read all: a failure can quote its event. */
    Object withholdProblems(UserRights rights, Object answer) {
        if (rights.mayReadAll()) {
            return answer;
        }
        JsonNode tree = Json.mapper().valueToTree(answer);
        hiddenFrom(rights).removeFrom(tree);
        withholdProblems(tree);
        return tree;
    }

    private static void withholdProblems(JsonNode node) {
        if (node.get("problem") instanceof ObjectNode problem) {
            problem.put("message", WITHHELD).putNull("hint");
        } else if (node instanceof ObjectNode parent && parent.path("problem").isTextual()) {
            parent.put("problem", WITHHELD);
        }
        if (node instanceof ObjectNode pipeline
                && pipeline.path("note").isTextual()
                && !pipeline.path("healthy").asBoolean(true)) {
            pipeline.put("note", WITHHELD);
        }
        node.forEach(TopicRights::withholdProblems);
    }
}
