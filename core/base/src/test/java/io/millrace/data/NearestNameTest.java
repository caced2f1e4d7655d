package io.millrace.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NearestNameTest {
    @Test
    void aSwapOfNeighborsIsOneEdit() {
        assertThat(NearestName.of("di", List.of("id"))).contains("id");
        assertThat(NearestName.of("xy", List.of("id"))).isEmpty();
    }

    @Test
    void findsTheNearestOfSeveral() {
        List<String> options = List.of("scan.startup.mode", "scan.bounded.mode", "topic", "topic-pattern");
        assertThat(NearestName.of("scan.startup.mod", options)).contains("scan.startup.mode");
        assertThat(NearestName.of("TOPCI", options)).contains("topic");
    }

    @Test
    void suggestsNothingThatIsFarOff() {
        assertThat(NearestName.of("customers", List.of("orders", "revenue"))).isEmpty();
        assertThat(NearestName.of("id", List.of("ts"))).isEmpty();
        assertThat(NearestName.of("any", List.of())).isEmpty();
    }

    @Test
    void takesTheFirstInTheAlphabetOfEquallyNear() {
        assertThat(NearestName.of("cast", List.of("cost", "cash", "case"))).contains("case");
        assertThat(NearestName.of("cast", List.of("case", "cost", "cash"))).contains("case");
    }

    @Test
    void isASentenceToAppend() {
        assertThat(NearestName.sentence("topci", List.of("topic"))).isEqualTo(" Did you mean 'topic'?");
        assertThat(NearestName.sentence("topci", List.of("format"))).isEmpty();
    }
}
