package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

class UnscannedTablesTest {
    private static final Schema NOTIFICATION = SchemaBuilder.struct()
            .field("aggregate_type", Schema.STRING_SCHEMA)
            .field("type", Schema.STRING_SCHEMA)
            .field("additional_data", SchemaBuilder.map(Schema.STRING_SCHEMA, Schema.STRING_SCHEMA))
            .build();

    @Test
    void aCopyIsCompleteOnlyWhenEveryTableWasRead() {
        UnscannedTables tables = new UnscannedTables(List.of("shop.a", "shop.b", "shop.c"));
        SourceRecord end = notification("COMPLETED", Map.of());

        tables.check(scanned("shop.a", "SUCCEEDED"));
        tables.check(scanned("shop.b", "SQL_EXCEPTION"));
        assertThatThrownBy(() -> tables.check(end)).hasMessageContaining("before it had read shop.b, shop.c");

        tables.check(scanned("shop.b", "SUCCEEDED"));
        tables.check(scanned("shop.c", "SUCCEEDED"));
        assertThatNoException().isThrownBy(() -> tables.check(end));
    }

    private static SourceRecord scanned(String table, String status) {
        return notification("TABLE_SCAN_COMPLETED", Map.of("scanned_collection", table, "status", status));
    }

    private static SourceRecord notification(String type, Map<String, String> details) {
        Struct value = new Struct(NOTIFICATION)
                .put("aggregate_type", "Initial Snapshot")
                .put("type", type)
                .put("additional_data", details);
        return new SourceRecord(Map.of(), Map.of(), "notes", NOTIFICATION, value);
    }
}
