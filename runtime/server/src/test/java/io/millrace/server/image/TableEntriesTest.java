package io.millrace.server.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.RelationPrivileges;
import io.millrace.serve.log.TableCatalog;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TableEntriesTest {
    private static TableDescriptor table(String name) {
        return TableDescriptor.appendOnly(name, List.of(new TableColumn("n", "INT")), name);
    }

    @Test
    void aProjectRemovesOnlyItsOwnLeftovers() {
        List<ProducerRecord<String, String>> written = new ArrayList<>();
        new TableEntries(
                        () -> List.of(
                                new TableCatalog.Entry(table("gone"), "a"),
                                new TableCatalog.Entry(table("failing"), "a"),
                                new TableCatalog.Entry(table("foreign"), "b"),
                                new TableCatalog.Entry(table("legacy"), null)),
                        written::addAll)
                .removeInherited("a", Set.of("failing"));
        assertThat(written).containsExactly(TableCatalog.removal(table("gone")));
    }

    @Test
    void uncommittedPoliciesOnlyRestrict() {
        List<RowPolicy> everyone =
                List.of(new RowPolicy("all", false, List.of(RowPolicy.PUBLIC), RowPolicy.Condition.of("true")));
        assertThat(during(List.of(), null)).isEmpty();
        assertThat(during(null, List.of())).isEmpty();
        assertThat(during(everyone, List.of())).isEmpty();
        assertThat(during(List.of(), everyone))
                .anyMatch(policy -> policy.restrictive() && policy.anyOf().isEmpty());
    }

    private static @Nullable List<RowPolicy> during(
            @Nullable List<RowPolicy> committed, @Nullable List<RowPolicy> current) {
        return new ReadImage(
                        1,
                        ReadSchema.EMPTY,
                        Map.of(
                                "t",
                                new ReadImage.Table("t", table("t"), List.of(), committed, RelationPrivileges.CLOSED)),
                        Map.of(),
                        null)
                .during(RowPolicies.NONE.with(table("t"), current), Map.of())
                .tables()
                .values()
                .iterator()
                .next()
                .policies();
    }
}
