package io.millrace.server.catalog;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.millrace.server.catalog.CatalogImage.Draft;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change of the {@link CatalogImage}. Applying it depends on nothing else, so replaying the log gives the same image. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = CatalogRecord.AddSteps.class, name = "add-steps"),
    @JsonSubTypes.Type(value = CatalogRecord.StepDone.class, name = "step-done"),
    @JsonSubTypes.Type(value = CatalogRecord.AddUndo.class, name = "add-undo"),
    @JsonSubTypes.Type(value = CatalogRecord.Prepare.class, name = "prepare"),
    @JsonSubTypes.Type(value = CatalogRecord.Commit.class, name = "commit"),
    @JsonSubTypes.Type(value = CatalogRecord.RollBack.class, name = "roll-back"),
    @JsonSubTypes.Type(value = CatalogRecord.Abandon.class, name = "abandon"),
    @JsonSubTypes.Type(value = CatalogRecord.AdoptFile.class, name = "adopt-file"),
    @JsonSubTypes.Type(value = CatalogRecord.SetDocument.class, name = "set-document"),
    @JsonSubTypes.Type(value = CatalogRecord.RenameRelation.class, name = "rename-relation"),
    @JsonSubTypes.Type(value = CatalogRecord.SetOrders.class, name = "set-orders")
})
sealed interface CatalogRecord {
    void applyTo(Draft image);

    record AddSteps(List<Step> steps) implements CatalogRecord {
        @Override
        public void applyTo(Draft image) {
            image.pending.addAll(steps);
        }
    }

    /** The first pending step has run. */
    record StepDone() implements CatalogRecord {
        @Override
        public void applyTo(Draft image) {
            Step done = image.pending.remove(0);
            if (done instanceof Step.Rename rename) {
                new RenameRelation(rename.from(), rename.to()).applyTo(image);
            } else if (done instanceof Step.WriteFiles written) {
                for (Step.FileEdit edit : written.edits()) {
                    DefinedFile file = image.files.getOrDefault(edit.path(), DefinedFile.original(edit.before()));
                    image.files.put(edit.path(), file.changedTo(edit.after(), false, image.revision));
                }
            }
        }
    }

    record AddUndo(String transaction, OpenTransaction.Undo undo) implements CatalogRecord {
        @Override
        public void applyTo(Draft image) {
            List<OpenTransaction.Undo> all =
                    new ArrayList<>(image.transaction(transaction).undo());
            all.add(undo);
            image.transactions.put(transaction, new OpenTransaction(List.copyOf(all), null, false));
        }
    }

    record Prepare(String transaction, OpenTransaction.Witness witness) implements CatalogRecord {
        @Override
        public void applyTo(Draft image) {
            image.transactions.computeIfPresent(
                    transaction, (id, open) -> new OpenTransaction(open.undo(), witness, false));
        }
    }

    record Commit(String transaction) implements CatalogRecord {
        @Override
        public void applyTo(Draft image) {
            image.transaction(transaction).undo().forEach(undo -> image.pending.addAll(undo.onCommit()));
            image.transactions.remove(transaction);
        }
    }

    /** @param depth how many undo entries remain */
    record RollBack(String transaction, int depth) implements CatalogRecord {
        @Override
        public void applyTo(Draft image) {
            OpenTransaction open = image.transaction(transaction);
            image.pending.addAll(open.rollbackTo(depth));
            if (depth == 0) {
                image.transactions.remove(transaction);
            } else {
                image.transactions.put(
                        transaction, new OpenTransaction(List.copyOf(open.undo().subList(0, depth)), null, false));
            }
        }
    }

    record Abandon(String transaction) implements CatalogRecord {
        @Override
        public void applyTo(Draft image) {
            image.transactions.computeIfPresent(
                    transaction, (id, open) -> new OpenTransaction(open.undo(), open.witness(), true));
        }
    }

    /** A user has edited, deleted or supplied a file that DDL has changed. */
    record AdoptFile(String path, @Nullable String text) implements CatalogRecord {
        @Override
        public void applyTo(Draft image) {
            image.files.computeIfPresent(path, (same, file) -> file.changedTo(text, true, image.revision));
        }
    }

    /** The two names exchange their identities, so that no two relations share one. */
    record RenameRelation(String from, String to) implements CatalogRecord {
        @Override
        public void applyTo(Draft image) {
            String moved = CatalogImage.idOf(image.identities, from);
            image.identities.put(from, new CatalogImage.Identity(CatalogImage.idOf(image.identities, to), null));
            image.identities.put(to, new CatalogImage.Identity(moved, from));
        }
    }

    record SetDocument(String name, String text) implements CatalogRecord {
        @Override
        public void applyTo(Draft image) {
            image.documents.put(name, new CatalogImage.Document(text, image.revision));
        }
    }

    record SetOrders(String pipeline, PipelineOrders orders) implements CatalogRecord {
        @Override
        public void applyTo(Draft image) {
            image.pipelines.put(pipeline, orders);
            image.pipelines.remove(pipeline, PipelineOrders.NONE);
        }
    }
}
