package io.millrace.serve.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.Json;
import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.Privilege;
import io.millrace.base.privileges.RelationPrivileges;
import io.millrace.kafka.ServedIndex;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TableCatalogTest {
    private static final String STORED = """
            {"policies":[{"name":"own","restrictive":false,"roles":["authenticated"],"members":[],"anyOf":[],
              "condition":{"using":"customer = auth.uid()","path":{"schemas":["public"]},"selectOnly":true,"check":""}}]}""";

    private static List<RowPolicy> read(String entry) throws IOException {
        return TableCatalog.policies("t", Json.mapper().readTree(entry));
    }

    @Test
    void storedIndexesAreRead() throws IOException {
        String stored = """
        {"createdIndexes":[{"name":"by_mail","terms":[{"text":"lower(email)","isExpression":true,"descending":true}],"isOfConstraint":false}]}""";
        assertThat(TableCatalog.createdIndexes(Json.mapper().readTree(stored)))
                .containsExactly(
                        new ServedIndex("by_mail", List.of(new ServedIndex.Term("lower(email)", true, true)), false));
    }

    @Test
    void storedPrivilegesAreReadOrCloseTheTable() throws IOException {
        String stored = """
        {"privileges":{"granted":{"staff":"r"},"effective":{"*":"U","staff":"r","ann":"r"},"revoked":["bob"]}}""";

        assertThat(readers(stored)).containsExactly("ann");
        assertThat(readers(stored.replace("revoked", "future"))).isEmpty();
        assertThat(readers("{}")).isEmpty();
    }

    private static Stream<String> readers(String entry) throws IOException {
        RelationPrivileges privileges =
                TableCatalog.privileges("t", Json.mapper().readTree(entry));
        return Stream.of("ann", "bob")
                .filter(user -> privileges.of(user, Privilege.SELECT).isHeld());
    }

    @Test
    void storedPoliciesAreReadOrCloseTheTable() throws IOException {
        TableDescriptor table = TableDescriptor.appendOnly("t", List.of(new TableColumn("customer", "INT")), "t");
        assertThat(read(STORED).get(0).condition().using()).isEqualTo("customer = auth.uid()");
        assertThat(read(TableCatalog.entry(table, read(STORED)).value())).isEqualTo(read(STORED));
        assertThat(read(TableCatalog.entry(table, null).value())).isNull();
        assertThat(read(STORED.replace("condition", "future"))).isEmpty();
    }
}
