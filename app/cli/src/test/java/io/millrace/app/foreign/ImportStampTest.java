package io.millrace.app.foreign;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ImportStampTest {
    private static final String STORED =
            "-- Imported from shop: view sales.open+orders [0a1b 2c3d 17db4fd369ed]. Delete this line to stop following it.\nSELECT 1;\n";

    @Test
    void aStoredLineTellsWhetherItsFileIsEdited() {
        ImportStamp stamp = ImportStamp.of(STORED).orElseThrow();

        assertThat(ImportStamp.add("shop", ImportStamp.VIEW, "sales.open orders", "0a1b", "2c3d", null, "SELECT 1;\n"))
                .isEqualTo(STORED);
        assertThat(stamp.name()).isEqualTo("sales.open orders");
        assertThat(stamp.isEdited(STORED.replace("\n", "\r\n"))).isFalse();
        assertThat(stamp.isEdited(STORED.replace("SELECT 1", "SELECT 2"))).isTrue();
        assertThat(stamp.rights()).isNull();
    }

    @Test
    void aStoredLineTellsWhichRolesTheDatabaseHasRestricted() {
        String stored =
                "-- Imported from shop: view v [0a1b 2c3d 17db4fd369ed], rights [4e5f a%5D+b=+ public=- staff=+6a7b]."
                        + " Delete this line to stop following it.\nSELECT 1;\n";
        RightsStamp then = ImportStamp.of(stored).orElseThrow().rights();
        RightsStamp now = RightsStamp.of("", Map.of("public", "-", "staff", "+8c9d", "gained", "+", "other", "-"));

        assertThat(ImportStamp.add("shop", ImportStamp.VIEW, "v", "0a1b", "2c3d", then, "SELECT 1;\n"))
                .isEqualTo(stored);
        assertThat(then.restrictedIn(now, Set.of("public", "staff", "gained", "other")))
                .containsExactly("a] b", "staff");
    }
}
