package io.millrace.sql.duck;

import io.millrace.base.RowPolicy;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The policies in force, as {@code policies.sql} reads them. A condition can name other tenants, so only operators see those of other readers. */
final class CatalogPolicies {
    private CatalogPolicies() {}

    static Map<String, Object> of(RowPolicies inForce, Collection<TableMoment> tables, UserRights user) {
        List<Map<String, Object>> rows = new ArrayList<>();
        for (TableMoment moment : tables) {
            TableDescriptor table = moment.descriptor();
            List<RowPolicy> shown = user.isOperator() ? inForce.byTable().get(table.name()) : user.policiesOf(table);
            if (shown != null) {
                shown.stream()
                        .filter(policy -> user.isOperator() || policy.anyOf().isEmpty())
                        .forEach(policy -> rows.add(row(table.name(), policy)));
            }
        }
        return Map.of("tables", List.copyOf(inForce.byTable().keySet()), "policies", rows);
    }

    private static Map<String, Object> row(String table, RowPolicy policy) {
        return Map.of(
                "table",
                table,
                "name",
                policy.name(),
                "permissive",
                policy.restrictive() ? "RESTRICTIVE" : "PERMISSIVE",
                "roles",
                policy.roles().contains(RowPolicy.PUBLIC) ? List.of(RowPolicy.PUBLIC) : policy.roles(),
                "command",
                policy.condition().selectOnly() ? "SELECT" : "ALL",
                "using",
                condition(policy),
                "check",
                policy.condition().check());
    }

    private static String condition(RowPolicy policy) {
        return policy.anyOf().isEmpty()
                ? policy.condition().using()
                : policy.anyOf().stream()
                        .map(each -> "(" + condition(each) + ")")
                        .collect(Collectors.joining(" OR "));
    }
}
