package io.millrace.serve.table;

import io.millrace.kafka.ServedIndex;
import io.millrace.serve.store.Attribute;
import io.millrace.serve.store.Index;
import io.millrace.serve.store.RowCodec;
import io.millrace.serve.store.RowSnapshot;
import io.millrace.serve.store.SortKey;
import io.millrace.serve.store.TableFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The indexes of a table. They can change at any time, because they are derived from its segments. Thread-safe. */
public final class TableIndexes {
    /** A table can be restored before its indexes are declared, so their files are kept for a while. */
    private static final long UNDECLARED_GRACE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long BUILD_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final TableDescriptor table;
    private final RowCodec codec;
    private volatile List<ServedIndex> created = List.of();
    private volatile Resolved resolved = new Resolved(List.of(), List.of(), List.of());
    private volatile long keepsOthersUntilNanos = System.nanoTime() + UNDECLARED_GRACE_NANOS;

    /** Gives the terms of indexes their meaning in SQL. */
    @FunctionalInterface
    public interface Compiler {
        /** Where no SQL is answered, nothing can use an expression. */
        Compiler COLUMNS = (table, term) -> Optional.ofNullable(term.isExpression() ? null : table.column(term.text()))
                .map(column -> Attribute.column(table.columns().indexOf(column), column.storage()));

        /** Empty if the term does not fit the table. */
        Optional<Attribute> compile(TableDescriptor table, ServedIndex.Term term);

        /** The sort key of a term that is searched by its text, but ordered by a collation; empty for any other term. */
        default Optional<Attribute> collated(TableDescriptor table, ServedIndex.Term term) {
            return Optional.empty();
        }
    }

    private record Resolved(List<ServedIndex> definitions, List<Index> secondary, List<Index> all) {}

    TableIndexes(TableDescriptor table, RowCodec codec) {
        this.table = table;
        this.codec = codec;
    }

    /** Leaves out those that do not fit, as while an edit that adds their column has not taken effect. */
    void declare(List<ServedIndex> created, Compiler compiler) {
        this.created = created;
        List<ServedIndex> definitions = new ArrayList<>();
        List<Index> secondary = new ArrayList<>();
        for (ServedIndex index :
                Stream.concat(created.stream(), table.indexes().stream()).toList()) {
            List<SortKey> terms = index.terms().stream()
                    .flatMap(term ->
                            compiler
                                    .compile(table, term)
                                    .map(attribute -> new SortKey(attribute, term.descending()))
                                    .stream())
                    .toList();
            if (terms.size() == index.terms().size()) {
                definitions.add(index);
                secondary.add(new Index(index.name(), terms));
                secondary.addAll(collated(index, terms, compiler));
            }
        }
        if (!definitions.containsAll(resolved.definitions)) {
            keepsOthersUntilNanos = System.nanoTime();
        }
        List<Index> all = new ArrayList<>(secondary);
        if (!table.appendOnly()) {
            all.add(codec.keyIndex());
        }
        resolved = new Resolved(List.copyOf(definitions), List.copyOf(secondary), List.copyOf(all));
    }

    /** A read finds the first terms of an index by equality, and orders by the others. So each term with a collation begins a variant that has sort keys from there on. */
    private List<Index> collated(ServedIndex index, List<SortKey> plain, Compiler compiler) {
        List<Index> variants = new ArrayList<>();
        List<SortKey> terms = new ArrayList<>(plain);
        for (int i = terms.size() - 1; i >= 0; i--) {
            Optional<Attribute> key = compiler.collated(table, index.terms().get(i));
            if (key.isPresent()) {
                terms.set(i, new SortKey(key.get(), terms.get(i).descending()));
                variants.add(new Index(index.name(), List.copyOf(terms)));
            }
        }
        return variants;
    }

    /** Those that statements have declared, and not its option. */
    public List<ServedIndex> created() {
        return created;
    }

    /** Those that are in use. */
    public List<ServedIndex> definitions() {
        return resolved.definitions;
    }

    List<Index> secondary() {
        return resolved.secondary;
    }

    /** With the primary key as an ordered index, which is built only if a read needs it. */
    List<Index> all() {
        return resolved.all;
    }

    /** Builds what is missing, as long as a condition holds. */
    public void build(RowSnapshot rows, BooleanSupplier continues) {
        secondary().forEach(index -> rows.build(index, continues));
    }

    /** One short step in the background: frees dropped indexes, indexes new segments, and has indexes follow their rows to disk. */
    public void maintain(RowSnapshot rows, TableFolder folder) throws IOException {
        long now = System.nanoTime();
        if (now - keepsOthersUntilNanos >= 0) {
            rows.retain(all());
        }
        build(rows, () -> System.nanoTime() - now < BUILD_STEP_NANOS);
        folder.spillIndexes(rows);
    }
}
