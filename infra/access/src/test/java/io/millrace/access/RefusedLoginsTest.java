package io.millrace.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RefusedLoginsTest {
    private static final long PERIOD = RefusedLogins.PERIOD.toNanos();

    private final RefusedLogins logins = new RefusedLogins();

    private static AuditEntry refusal(int client) {
        return AuditEntry.ofRefusedLogin("ann", "client " + client, "http", "wrong password");
    }

    @Test
    void aFloodLeavesAFewEntriesAndItsCount() {
        List<AuditEntry> entries = new ArrayList<>();
        for (int client = 0; client < 1_000; client++) {
            entries.addAll(logins.add(refusal(client), client));
        }

        assertThat(entries).hasSize(RefusedLogins.ENTRIES_PER_PERIOD);
        assertThat(logins.summaryIfDue(PERIOD - 1)).isEmpty();
        assertThat(logins.summaryIfDue(PERIOD)).map(AuditEntry::detail).containsExactly("980 more refused logins");
        assertThat(logins.summaryIfDue(2 * PERIOD)).isEmpty();
    }

    @Test
    void aRepeatIsCountedAndTakesNoPlaceOfAnotherClient() {
        for (int repeat = 0; repeat <= 100; repeat++) {
            assertThat(logins.add(refusal(1), repeat)).hasSize(repeat == 0 ? 1 : 0);
        }

        assertThat(logins.add(refusal(2), 200)).containsExactly(refusal(2));
        assertThat(logins.add(refusal(1), PERIOD))
                .map(AuditEntry::detail)
                .containsExactly("100 more refused logins", "wrong password");
    }
}
