package io.millrace.server.catalog;

import static java.util.Objects.requireNonNull;

import io.millrace.server.catalog.SimulatedWorld.Fault;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One process of a simulated life: the real store and controller, over a fake log, folder and tables. Each write can fail, crash or pause it. */
final class SimulatedMachine implements CatalogLog, WorkingCopy, CatalogController.Effects {
    final SimulatedWorld world;
    final SimulatedWorld.Folder folder;
    final CatalogStore store = new CatalogStore();
    final CatalogController controller = new CatalogController(store, this, this, notice -> {});
    final SimulatedEngine engine;
    private int term;

    SimulatedMachine(SimulatedWorld world, SimulatedWorld.Folder folder) {
        this.world = world;
        this.folder = folder;
        this.engine = new SimulatedEngine(this);
    }

    boolean isLeader() {
        return term == world.term;
    }

    /** A write that the broker takes only from the newest process. */
    void fenced(Runnable write) {
        world.unreliably(() -> {
            if (term != world.term && world.fault != Fault.NO_FENCING) {
                throw SimulatedWorld.unavailable();
            }
            write.run();
        });
    }

    @Override
    public List<byte[]> open() {
        term = ++world.term;
        return List.copyOf(world.log);
    }

    @Override
    public void append(byte[] entry, boolean replacesEarlier) {
        fenced(() -> {
            if (replacesEarlier && world.random.nextBoolean()) {
                world.log.clear();
            }
            world.log.add(entry);
        });
    }

    @Override
    public @Nullable String read(String path) {
        return folder.files.get(path);
    }

    @Override
    public void write(String path, @Nullable String text) {
        world.unreliably(() -> folder.files.compute(path, (same, old) -> text));
    }

    @Override
    public String setAside(String path, String text) {
        return path + ".aside";
    }

    @Override
    public long revision() {
        return world.fault == Fault.FILES_ARE_TRUSTED ? Long.MAX_VALUE : folder.revision;
    }

    @Override
    public void setRevision(long revision) {
        world.unreliably(() -> folder.revision = revision);
    }

    @Override
    public Map<String, String> documents(Set<String> recorded) {
        return world.fault == Fault.POLICIES_STAY_LOCAL ? Map.of() : new TreeMap<>(folder.policies);
    }

    @Override
    public void restoreDocument(String name, String text) {
        world.unreliably(() -> folder.policies.put(name, text));
    }

    @Override
    public void run(Step step) {
        if (step instanceof Step.DeleteTable delete) {
            delete(delete.table());
        } else if (step instanceof Step.DeleteTopic delete) {
            delete(delete.topic());
        } else if (step instanceof Step.WriteRows write) {
            copy(requireNonNull(write.copy()), write.table(), "");
        } else {
            Step.DropPolicy drop = (Step.DropPolicy) step;
            restoreDocument(drop.table(), "without " + drop.policy());
        }
    }

    private void delete(String topic) {
        SimulatedWorld.Topic seen = world.topics.get(topic);
        store.confirmWriter();
        world.unreliably(() ->
                world.topics.remove(topic, world.fault == Fault.DELETES_BY_NAME ? world.topics.get(topic) : seen));
    }

    /** Replaces a topic in two writes, with a suffix on each row. */
    void copy(String from, String to, String suffix) {
        List<String> rows = world.rows(from);
        SimulatedWorld.Topic copy = new SimulatedWorld.Topic();
        fenced(() -> world.topics.put(to, copy));
        fenced(() -> rows.forEach(row -> copy.rows.add(row + suffix)));
    }

    @Override
    public boolean isCommitted(OpenTransaction.Witness witness) {
        return world.fault != Fault.NO_WITNESS
                && world.rows(witness.table()).indexOf(witness.key()) >= witness.offset();
    }

    @Override
    public void fileChanged(String path) {}

    @Override
    public void settle() {}
}
