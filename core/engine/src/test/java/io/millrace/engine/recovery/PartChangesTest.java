package io.millrace.engine.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.state.StateOutput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A part is the same again when its changes are applied to what it was, and they are few where little has changed. */
class PartChangesTest {
    private final Random random = new Random(5);

    @Test
    void aPartIsTheSameAgainWhateverHasChanged() throws IOException {
        for (int i = 0; i < 300; i++) {
            byte[] before = bytes(random.nextInt(random.nextBoolean() ? 50 : 200_000));
            byte[] after = before;
            for (int edits = random.nextInt(6); edits > 0; edits--) {
                after = edited(after);
            }
            StateOutput changes = PartChanges.between(new ByteArrayInputStream(before), output(after));
            if (changes != null) {
                assertThat(applied(before, changes)).as("part %s", i).isEqualTo(after);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void oneValueInAHundredCostsFewBytes(int longer) throws IOException {
        byte[] before = bytes(2_000_000);
        byte[] after = before;
        for (int value = 0; value < 2_000_000 / 8 / 100; value++) {
            after = value % 500 == 0 && longer > 0 ? inserted(after, bytes(longer)) : after.clone();
            after[random.nextInt(after.length)]++;
        }
        StateOutput changes = PartChanges.between(new ByteArrayInputStream(before), output(after));
        assertThat(changes).isNotNull();
        assertThat(changes.size()).isLessThan(after.length / 50);
        assertThat(applied(before, changes)).isEqualTo(after);
    }

    @Test
    void whatIsAllNewIsNotCompared() throws IOException {
        assertThat(PartChanges.between(new ByteArrayInputStream(bytes(1_000_000)), output(bytes(1_000_000))))
                .isNull();
    }

    private byte[] edited(byte[] bytes) {
        int at = random.nextInt(bytes.length + 1);
        int removed = Math.min(bytes.length - at, random.nextInt(random.nextBoolean() ? 10 : 5_000));
        return switch (random.nextInt(3)) {
            case 0 -> inserted(bytes, bytes(random.nextInt(random.nextBoolean() ? 10 : 5_000)));
            case 1 -> joined(Arrays.copyOf(bytes, at), Arrays.copyOfRange(bytes, at + removed, bytes.length));
            default -> {
                byte[] changed = bytes.clone();
                System.arraycopy(bytes(removed), 0, changed, at, removed);
                yield changed;
            }
        };
    }

    private byte[] inserted(byte[] bytes, byte[] more) {
        int at = random.nextInt(bytes.length + 1);
        return joined(joined(Arrays.copyOf(bytes, at), more), Arrays.copyOfRange(bytes, at, bytes.length));
    }

    private static byte[] joined(byte[] one, byte[] other) {
        byte[] both = Arrays.copyOf(one, one.length + other.length);
        System.arraycopy(other, 0, both, one.length, other.length);
        return both;
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private static StateOutput output(byte[] bytes) {
        return StateOutput.of(out -> out.write(bytes));
    }

    private static byte[] applied(byte[] before, StateOutput changes) throws IOException {
        return PartChanges.applied(new ByteArrayInputStream(before), new ByteArrayInputStream(changes.toBytes()))
                .readAllBytes();
    }
}
