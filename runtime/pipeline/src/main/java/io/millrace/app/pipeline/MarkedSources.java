package io.millrace.app.pipeline;

import io.millrace.connect.FollowedByDigest;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.Lookups;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.plan.InferredTable;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * Tells connectors something about some sources by an option: that they are {@linkplain InferredTable inferred} or {@linkplain FollowedByDigest followed}.
 *
 * @param identifiers of those, without quotes
 */
record MarkedSources(Connectors others, String option, Set<String> identifiers) implements Connectors {
    static Connectors of(PlannedScript script, Connectors connectors, TableTraits traits) {
        Stream<PlannedTable> inferred =
                script.sources().stream().filter(table -> table.isNamedFile() || InferredTable.is(table.options()));
        return marked(
                marked(connectors, InferredTable.KEY, inferred),
                FollowedByDigest.KEY,
                FollowedTables.of(script, traits).stream());
    }

    private static Connectors marked(Connectors connectors, String option, Stream<PlannedTable> tables) {
        Set<String> identifiers = tables.map(PlannedTable::identifier)
                .map(MarkedSources::unquoted)
                .collect(Collectors.toSet());
        return identifiers.isEmpty() ? connectors : new MarkedSources(connectors, option, identifiers);
    }

    static String unquoted(String identifier) {
        return identifier.replace("`", "");
    }

    @Override
    public Source createSource(SourceRequest request) {
        if (!identifiers.contains(unquoted(request.table().identifier()))) {
            return others.createSource(request);
        }
        return others.createSource(new SourceRequest(
                request.table().withDefaults(Map.of(option, "")),
                request.producedType(),
                request.paths(),
                request.metadataKeys(),
                request.needed(),
                request.neededFields(),
                request.limit(),
                request.filters()));
    }

    @Override
    public Sink createSink(SinkRequest request) {
        return others.createSink(request);
    }

    @Override
    public @Nullable Lookups createLookups(LookupRequest request) {
        return others.createLookups(request);
    }

    @Override
    public boolean isBounded(TableDefinition table) {
        return others.isBounded(table);
    }

    @Override
    public boolean discardsRows(TableDefinition table) {
        return others.discardsRows(table);
    }

    @Override
    public Set<RowKind> sourceRowKinds(TableDefinition table) {
        return others.sourceRowKinds(table);
    }
}
