package io.millrace.server.image;

import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.RelationPrivileges;
import io.millrace.kafka.ServedIndex;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A project as its readers see it at one moment. Immutable.
 *
 * @param revision that of the {@link ProjectImage} from which it was taken
 * @param tables the served tables that the project writes, by name
 * @param statuses by the names of tables
 * @param retained the names that replicas keep serving, also if they are not among the tables; null while that is not known
 */
public record ReadImage(
        long revision,
        ReadSchema schema,
        Map<String, Table> tables,
        Map<String, TableStatus> statuses,
        @Nullable Set<String> retained) {
    /**
     * @param identity a table that was reset has another one, with the same descriptor
     * @param indexes those of {@code CREATE INDEX}
     * @param policies null without row-level security
     */
    public record Table(
            Object identity,
            TableDescriptor descriptor,
            List<ServedIndex> indexes,
            @Nullable List<RowPolicy> policies,
            RelationPrivileges privileges) {

        public static Table of(ServedTable table, RowPolicies policies) {
            return new Table(
                    table,
                    table.descriptor(),
                    table.indexes().created(),
                    policies.byTable().get(table.descriptor().name()),
                    policies.privileges().of(table.descriptor().name()));
        }

        private Table restrictedBy(RowPolicies current) {
            List<RowPolicy> uncommitted = current.byTable().get(descriptor.name());
            return new Table(
                    identity,
                    descriptor,
                    indexes,
                    uncommitted == null || uncommitted.equals(policies)
                            ? policies
                            : RowPolicy.intersection(
                                    uncommitted, policies == null ? RowPolicy.unrestricted() : policies),
                    privileges.intersection(current.privileges().of(descriptor.name())));
        }
    }

    public ReadImage {
        tables = Map.copyOf(tables);
        statuses = Map.copyOf(statuses);
    }

    /** This committed image while DDL is under way. A reader gets only the rows that both its policies and privileges and the current ones allow. */
    public ReadImage during(RowPolicies current, Map<String, TableStatus> newStatuses) {
        Map<String, Table> restricted = new HashMap<>(tables);
        restricted.replaceAll((name, table) -> table.restrictedBy(current));
        return new ReadImage(
                revision,
                schema.with(
                        schema.privileges().restrictedBy(current.privileges().relations())),
                restricted,
                newStatuses,
                null);
    }
}
