package io.millrace.server.control;

import io.millrace.server.catalog.CatalogController;
import io.millrace.server.catalog.OpenTransaction;
import io.millrace.server.catalog.Step;
import io.millrace.server.editable.TableRecovery;
import io.millrace.server.running.ProjectPipelineFactory;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Runs the catalog's steps on a project's topics, state and tables, both before they have started and while they run. For the control thread. */
final class StepRunner implements CatalogController.Effects {
    private final ProjectPipelineFactory factory;
    private final Consumer<Set<String>> followFiles;
    private final Set<String> changedFiles = new TreeSet<>();
    private final Runnable publish;
    private boolean isUnsettled;

    /** @param followFiles hands the files with these paths to the pipelines and tables */
    StepRunner(ProjectPipelineFactory factory, Consumer<Set<String>> followFiles, Runnable publish) {
        this.publish = publish;
        this.factory = factory;
        this.followFiles = followFiles;
    }

    @Override
    public void run(Step step) {
        if (step instanceof Step.DeleteTable delete) {
            followFiles(); // its writer has to end first
            factory.editable().remove(delete.table());
            factory.deleteTable(delete.pipeline(), delete.table());
        } else if (step instanceof Step.ReplaceRows replace) {
            withoutWriter(replace.table()).replace(replace);
            factory.editable().rowsPrepared(replace.table());
        } else if (step instanceof Step.WriteRows write) {
            withoutWriter(write.table()).write(write);
            factory.editable().rowsPrepared(write.table());
        } else if (step instanceof Step.DeleteTopic delete) {
            factory.deleteTopic(delete.topic());
        } else if (step instanceof Step.SetSequence set) {
            factory.editable().sequences().move(set.name(), set.position());
        } else if (step instanceof Step.DropPrivileges drop) {
            followFiles();
            factory.policies().changeDurably(now -> now.withPrivileges(accepted -> accepted.dropped(drop.relation())));
        } else if (step instanceof Step.SetProtection set) {
            followFiles();
            factory.policies().changeDurably(now -> now.with(set.table(), set.protection()));
        } else {
            Step.DropPolicy drop = (Step.DropPolicy) step;
            followFiles();
            factory.policies().changeDurably(now -> now.withoutPolicy(drop.table(), drop.policy()));
        }
    }

    private TableRecovery withoutWriter(String table) {
        isUnsettled = true;
        return factory.editable().suspend(table);
    }

    @Override
    public boolean isCommitted(OpenTransaction.Witness witness) {
        return withoutWriter(witness.table()).has(witness);
    }

    @Override
    public void fileChanged(String path) {
        isUnsettled = true;
        changedFiles.add(path);
    }

    @Override
    public void settle() {
        followFiles();
        publish.run();
    }

    private void followFiles() {
        if (isUnsettled) {
            followFiles.accept(Set.copyOf(changedFiles));
            changedFiles.clear();
            isUnsettled = false;
        }
    }
}
