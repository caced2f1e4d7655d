package io.millrace.app.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.deploy.ClusterEdit.Way;
import io.millrace.engine.job.JobPipeline;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ClusterEditTest {
    private static final Map<String, JobPipeline.Tables> LAYERS = views("a", "b a", "c b", "d");

    /** Each is the name of a view, and then those that it reads. */
    private static Map<String, JobPipeline.Tables> views(String... lines) {
        Map<String, JobPipeline.Tables> views = new LinkedHashMap<>();
        for (String line : lines) {
            List<String> names = List.of(line.split(" ", -1));
            String own = names.get(0);
            Map<String, String> read = names.stream().skip(1).collect(Collectors.toMap(name -> name, name -> name));
            views.put(own, new JobPipeline.Tables(read, Map.of(own, own), Set.of(), Set.of(), Set.of(), Set.of()));
        }
        return views;
    }

    private static ClusterEdit edit(Map<String, JobPipeline.Tables> wanted, Map<String, Way> ways) {
        return ClusterEdit.of(LAYERS, wanted, (name, input) -> ways.getOrDefault(name, Way.UNCHANGED));
    }

    @Test
    void unchangedReadersHoldNothingBack() {
        assertThat(edit(LAYERS, Map.of("a", Way.REBUILD, "c", Way.CONTINUE, "d", Way.IN_SERVER)))
                .isEqualTo(new ClusterEdit(Set.of("a"), Set.of("c")));
    }

    @Test
    void aViewWaitsForOneBelowItThroughUnchangedLayers() {
        assertThat(edit(LAYERS, Map.of("a", Way.IN_SERVER, "c", Way.REBUILD, "d", Way.REBUILD))
                        .rebuilt())
                .containsExactly("d");
    }

    @Test
    void aViewWaitsForAReaderThatNeedsItsOldColumns() {
        assertThat(edit(LAYERS, Map.of("a", Way.REBUILD, "b", Way.REBUILD, "c", Way.IN_SERVER))
                        .isEmpty())
                .isTrue();
        assertThat(edit(views("a", "b a", "d"), Map.of("b", Way.REBUILD)).isEmpty())
                .isTrue();
    }

    @Test
    void aNewViewMayBeARenamedOneOnlyIfAnotherIsGone() {
        assertThat(edit(views("a", "b a", "c b", "e"), Map.of("e", Way.REBUILD)).isEmpty())
                .isTrue();
        assertThat(edit(views("a", "b a", "c b", "d", "e c"), Map.of("e", Way.REBUILD))
                        .rebuilt())
                .containsExactly("e");
    }

    @Test
    void theReadersOfAReplacedTableAreRebuiltWithItOrHoldItBack() {
        Map<String, ClusterEdit.Input> inputs = new HashMap<>();
        Function<Way, ClusterEdit> withReader = ofReader -> ClusterEdit.of(LAYERS, LAYERS, (name, input) -> {
            inputs.put(name, input);
            return Map.of("a", Way.REPLACE, "b", ofReader).getOrDefault(name, Way.UNCHANGED);
        });

        assertThat(withReader.apply(Way.IN_SERVER).isEmpty()).isTrue();
        assertThat(withReader.apply(Way.REBUILD).rebuilt()).containsExactly("a", "b");
        assertThat(inputs)
                .containsEntry("b", ClusterEdit.Input.REPLACED)
                .containsEntry("c", ClusterEdit.Input.REBUILT)
                .containsEntry("d", ClusterEdit.Input.KEPT);
    }

    @Test
    void writersComeBeforeTheirReaders() {
        assertThat(ClusterEdit.inOrder(views("c b", "d", "b a x", "a"))).containsExactly("d", "a", "b", "c");
        assertThat(ClusterEdit.inOrder(views("a b", "b a"))).containsExactly("a", "b");
    }
}
