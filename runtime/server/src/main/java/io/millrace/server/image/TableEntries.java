package io.millrace.server.image;

import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.RelationPrivileges;
import io.millrace.serve.log.TableCatalog;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.TableDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Keeps a project's entries in the {@link TableCatalog} equal to its tables. Replicas of all releases read them. For one thread. */
public final class TableEntries {
    private final Supplier<List<TableCatalog.Entry>> reader;
    private final Consumer<List<ProducerRecord<String, String>>> writer;

    private Map<String, ReadImage.Table> published = Map.of();
    private RowPolicies publishedPolicies = RowPolicies.NONE;
    private @Nullable Set<String> lastRetained;
    private boolean mayHaveLeftovers = true;

    /**
     * @param reader gives the entries of all projects
     * @param writer returns when the records are written
     */
    public TableEntries(
            Supplier<List<TableCatalog.Entry>> reader, Consumer<List<ProducerRecord<String, String>>> writer) {
        this.reader = reader;
        this.writer = writer;
    }

    /** A table that was reset is removed and added again, so that replicas reload it. */
    public void update(String project, Map<String, ReadImage.Table> tables) {
        List<ProducerRecord<String, String>> changes = new ArrayList<>();
        published.forEach((name, before) -> {
            ReadImage.Table now = tables.get(name);
            if (now == null || !now.identity().equals(before.identity())) {
                changes.add(TableCatalog.removal(before.descriptor()));
            }
        });
        tables.forEach((name, table) -> {
            if (!table.equals(published.get(name))) {
                changes.add(TableCatalog.entry(
                        table.descriptor(), table.policies(), table.privileges(), table.indexes(), project));
            }
        });
        write(changes);
        published = tables;
    }

    /** Gives policies and privileges to the tables that only an earlier process has published. Such a table never loses them, which would make it readable. */
    public void protectInherited(RowPolicies policies) {
        if (!policies.equals(publishedPolicies)) {
            write(inherited()
                    .flatMap(entry -> restricted(entry, policies).stream())
                    .toList());
            publishedPolicies = policies;
        }
    }

    private static Optional<ProducerRecord<String, String>> restricted(TableCatalog.Entry entry, RowPolicies inForce) {
        String name = entry.table().name();
        List<RowPolicy> policies = inForce.byTable().get(name);
        RelationPrivileges privileges = entry.privileges()
                .intersection(inForce.privileges().relations().getOrDefault(name, entry.privileges()));
        return policies == null && privileges.equals(entry.privileges())
                ? Optional.empty()
                : Optional.of(TableCatalog.entry(
                        entry.table(),
                        policies == null ? entry.policies() : policies,
                        privileges,
                        List.of(),
                        entry.project()));
    }

    /** Removes the tables that an earlier process of this project has published, except for those that are {@link ReadImage#retained}. */
    public void removeInherited(String project, Set<String> retained) {
        if (mayHaveLeftovers && !retained.equals(lastRetained)) {
            List<TableDescriptor> own = inherited()
                    .filter(entry -> project.equals(entry.project()))
                    .map(TableCatalog.Entry::table)
                    .toList();
            write(own.stream()
                    .filter(table -> !retained.contains(table.name()))
                    .map(TableCatalog::removal)
                    .toList());
            mayHaveLeftovers = own.stream().anyMatch(table -> retained.contains(table.name()));
            lastRetained = retained;
        }
    }

    private Stream<TableCatalog.Entry> inherited() {
        return reader.get().stream()
                .filter(entry -> !published.containsKey(entry.table().name()));
    }

    private void write(List<ProducerRecord<String, String>> changes) {
        if (!changes.isEmpty()) {
            writer.accept(changes);
        }
    }
}
