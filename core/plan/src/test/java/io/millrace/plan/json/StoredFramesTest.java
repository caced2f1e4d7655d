package io.millrace.plan.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.plan.spec.Exclusion;
import io.millrace.plan.spec.OverGroup;
import io.millrace.plan.spec.WindowBound;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The frames that Flink lacks, as plans have stored them. */
class StoredFramesTest {
    private static OverGroup read(String frame) throws IOException {
        TypeReader types = new TypeReader(StoredFramesTest.class.getClassLoader());
        String group = "{'orderBy': {'fields': []}, 'aggCalls': [], 'isRows': false, " + frame + "}";
        return new PartReader(types, new ExpressionReader(types))
                .overGroup(new Json(new ObjectMapper().readTree(group.replace('\'', '"')), ""));
    }

    @Test
    void groupsAndExclusions() throws IOException {
        OverGroup group = read(
                "'exclude': 'TIES', 'lowerBound': {'kind': 'GROUPS', 'isPreceding': true, 'count': 2}, 'upperBound': {'kind': 'CURRENT_ROW'}");
        assertThat(group.lowerBound()).isEqualTo(new WindowBound.Groups(true, 2));
        assertThat(group.exclusion()).isEqualTo(Exclusion.TIES);
    }

    @Test
    void ranges() throws IOException {
        OverGroup group = read(
                "'lowerBound': {'kind': 'CALENDAR', 'isPreceding': true, 'interval': '1 mon', 'zone': 'UTC'}, 'upperBound': {'kind': 'INFINITE', 'isPreceding': false}");
        assertThat(group.lowerBound()).isEqualTo(new WindowBound.Calendar(true, "1 mon", "UTC"));
        assertThat(group.upperBound()).isEqualTo(new WindowBound.Infinite(false));
        assertThat(group.exclusion()).isEqualTo(Exclusion.NO_OTHERS);
    }
}
