package io.millrace.app.foreign;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ImportStampTest {
    private static final String STORED =
            "-- Imported from shop: view sales.open+orders [0a1b 2c3d 17db4fd369ed]. Delete this line to stop following it.\nSELECT 1;\n";

    @Test
    void aStoredLineTellsWhetherItsFileIsEdited() {
        ImportStamp stamp = ImportStamp.of(STORED).orElseThrow();

        assertThat(ImportStamp.add("shop", ImportStamp.VIEW, "sales.open orders", "0a1b", "2c3d", "SELECT 1;\n"))
                .isEqualTo(STORED);
        assertThat(stamp.name()).isEqualTo("sales.open orders");
        assertThat(stamp.isEdited(STORED.replace("\n", "\r\n"))).isFalse();
        assertThat(stamp.isEdited(STORED.replace("SELECT 1", "SELECT 2"))).isTrue();
    }
}
