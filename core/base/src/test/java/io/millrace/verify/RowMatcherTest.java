package io.millrace.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RowMatcherTest {
    private final RowMatcher rows = new RowMatcher("t", List.of("a", "f"), Set.of("f"));

    @AfterEach
    void close() {
        rows.close();
    }

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }

    private static byte[] key(int id) {
        return json("{'id':" + id + "}");
    }

    private static List<Long> counts(Differences found) {
        return List.of(found.equal(), found.missing(), found.extra(), found.changed(), found.skipped());
    }

    @Test
    void aRowThatWasWrittenDuringTheReadMayHaveAnyOfItsVersions() {
        for (int id = 1; id <= 5; id++) {
            rows.found(key(id), json("{'a':" + id + "}"));
            rows.expect(key(id), json("{'a':1}"));
        }
        for (int id = 1; id <= 4; id++) {
            rows.expectLater(key(id), json("{'a':2}"));
            rows.expectLater(key(id), null);
            rows.expectLater(key(id), json("{'a':3}"));
        }
        rows.expectLater(key(6), json("{'a':6}"));

        assertThat(counts(rows.result())).containsExactly(3L, 0L, 0L, 1L, 1L);
    }

    @Test
    void namesTheKeysAndColumnsThatDiffer() {
        rows.expect(key(1), json("{'a':null,'f':0.30000000000000004,'undeclared':1}"));
        rows.found(key(1), json("{'f':0.3}"));
        rows.expect(key(2), json("{'a':1.0000000000000000001,'f':1}"));
        rows.found(key(2), json("{'a':1.0000000000000000002,'f':1}"));
        rows.expect(key(3), json("{'a':3}"));
        rows.found(key(3), json("{'a':3}"));
        rows.found(key(3), null);
        rows.found(key(4), json("{'a':4}"));
        rows.found(key(5), null);

        Differences found = rows.result();

        assertThat(counts(found)).containsExactly(1L, 1L, 1L, 1L, 0L);
        assertThat(found.samples())
                .map(sample -> (sample.key() + " " + sample.expected() + " " + sample.actual()).replace('"', '\''))
                .containsExactly(
                        "{'id':2} {'a':1.0000000000000000001} {'a':1.0000000000000000002}",
                        "{'id':3} {'a':3,'f':null} null",
                        "{'id':4} null {'a':4,'f':null}");

        rows.ignore(Set.of("a"));
        assertThat(counts(rows.result())).containsExactly(2L, 1L, 1L, 0L, 0L);
    }

    @Test
    void aKeyThatChangesMeanwhileIsEqualIfAnyVersionIsAndNeverDiffers() {
        for (int id = 1; id <= 3; id++) {
            rows.expect(key(id), json("{'a':" + id + "}"));
            rows.found(key(id), json("{'a':1}"));
            rows.foundLater(key(id), json("{'a':2}"));
            rows.foundLater(key(id), null);
        }
        rows.foundLater(key(4), json("{'a':4}"));

        assertThat(counts(rows.result())).containsExactly(2L, 0L, 0L, 0L, 1L);
    }

    @Test
    void rowsWithoutAKeyAreCounted() {
        rows.expectCopy(json("{'a':{'x':1,'y':2}}"));
        rows.expectCopy(json("{'a':{'x':1,'y':2}}"));
        rows.foundCopy(json("{'f':null,'a':{'y':2,'x':1}}"));
        rows.foundCopy(json("{'a':7}"));

        assertThat(counts(rows.result())).containsExactly(1L, 1L, 1L, 0L, 0L);
    }

    @Test
    void aSecondRowOfAKeyIsExtraUnlessTheKeyWasWrittenMeanwhile() {
        for (int id : List.of(1, 1, 2, 2)) {
            rows.scanned(key(id), json("{'a':1}"));
            rows.expect(key(id), json("{'a':1}"));
        }
        rows.skip(key(2));
        assertThat(counts(rows.result())).containsExactly(1L, 0L, 1L, 0L, 1L);
    }
}
