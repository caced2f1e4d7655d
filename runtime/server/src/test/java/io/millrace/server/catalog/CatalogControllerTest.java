package io.millrace.server.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CatalogControllerTest {
    private static final String FILE = "a.sql";

    private final SimulatedWorld world = new SimulatedWorld(0, SimulatedWorld.Fault.NONE);
    private final SimulatedWorld.Folder folder = new SimulatedWorld.Folder();

    @Test
    void anEditThatIsUndoneAfterAStopStaysUndone() {
        SimulatedMachine first = start();
        first.store.append(List.of(new CatalogRecord.AddSteps(
                List.of(new Step.WriteFiles(List.of(new Step.FileEdit(FILE, null, "from DDL")))))));
        first.controller.advance();
        folder.files.put(FILE, "edited");
        first.controller.fileRead(FILE, "edited");

        folder.files.put(FILE, "from DDL");
        start();

        assertThat(folder.files).containsEntry(FILE, "from DDL");
    }

    private SimulatedMachine start() {
        SimulatedMachine machine = new SimulatedMachine(world, folder);
        machine.store.open(machine);
        machine.controller.recover(Set.of());
        return machine;
    }
}
