package io.millrace.plan.json;

import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.Ability;
import io.millrace.plan.spec.CatalogModel;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.SinkAbility;
import io.millrace.plan.spec.SinkTable;
import io.millrace.plan.spec.SourceTable;
import io.millrace.plan.spec.TableColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The inverse of {@link TableReader}. */
final class TableWriter {
    private TableWriter() {}

    static Members source(SourceTable source) {
        return new Members()
                .put("table", table(source.table()))
                .put("abilities", source.abilities(), TableWriter::ability);
    }

    static Members sink(SinkTable sink) {
        return new Members()
                .put("table", table(sink.table()))
                .put("abilities", sink.abilities(), TableWriter::sinkAbility)
                .put("targetColumns", sink.targetColumns().isEmpty() ? null : sink.targetColumns());
    }

    static Members model(CatalogModel model) {
        CatalogModel.Definition it = model.definition();
        return new Members()
                .put("identifier", model.identifier())
                .put(
                        "resolvedModel",
                        it == null
                                ? null
                                : new Members()
                                        .put("inputSchema", schema(it.input()))
                                        .put("outputSchema", schema(it.output()))
                                        .put("options", it.options())
                                        .put("comment", it.comment()));
    }

    private static Members table(CatalogTable table) {
        CatalogTable.Definition definition = table.definition();
        return new Members()
                .put("identifier", table.identifier())
                .put("resolvedTable", definition == null ? null : definition(definition));
    }

    private static Members definition(CatalogTable.Definition table) {
        Members schema = schema(table.columns())
                .put(
                        "watermarkSpecs",
                        table.watermarks(),
                        each -> new Members()
                                .put("rowtimeAttribute", each.rowtimeAttribute())
                                .put("expression", expression(each.expression(), each.text())))
                .put(
                        "primaryKey",
                        table.primaryKey().isEmpty()
                                ? null
                                : Members.ofType("PRIMARY_KEY")
                                        .put("name", "PK_" + String.join("_", table.primaryKey()))
                                        .put("columns", table.primaryKey()))
                .put(
                        "indexes",
                        table.indexes(),
                        index -> new Members().put("name", index.name()).put("columns", index.columns()));
        CatalogTable.Bucketing buckets = table.bucketing();
        return new Members()
                .put("schema", schema)
                .put("partitionKeys", table.partitionKeys())
                .put(
                        "distribution",
                        buckets == null
                                ? null
                                : Members.ofKind(buckets.kind())
                                        .put("bucketCount", buckets.bucketCount())
                                        .put("bucketKeys", buckets.bucketKeys()))
                .put("options", table.options())
                .put("comment", table.comment().isEmpty() ? null : table.comment());
    }

    private static Members schema(List<TableColumn> columns) {
        return new Members().put("columns", columns, TableWriter::column);
    }

    private static Members column(TableColumn column) {
        Members json = new Members().put("name", column.name());
        if (column instanceof TableColumn.Computed it) {
            return json.put("kind", "COMPUTED").put("expression", expression(it.expression(), it.text()));
        } else if (column instanceof TableColumn.Metadata it) {
            json.put("kind", "METADATA").put("metadataKey", it.metadataKey()).put("isVirtual", it.isVirtual());
        }
        return json.put("dataType", column.type());
    }

    private static Members expression(Expression expression, String text) {
        return new Members().put("rexNode", expression).put("serializableString", text);
    }

    private static Members ability(Ability ability) {
        if (ability instanceof Ability.ProjectPushDown it) {
            return Members.ofType("ProjectPushDown")
                    .put("projectedFields", it.projectedFields())
                    .put("producedType", it.producedType());
        } else if (ability instanceof Ability.FilterPushDown it) {
            return Members.ofType("FilterPushDown").put("predicates", it.predicates());
        } else if (ability instanceof Ability.LimitPushDown it) {
            return Members.ofType("LimitPushDown").put("limit", it.limit());
        } else if (ability instanceof Ability.ReadingMetadata it) {
            return Members.ofType("ReadingMetadata")
                    .put("metadataKeys", it.metadataKeys())
                    .put("producedType", it.producedType());
        } else if (ability instanceof Ability.SourceWatermark it) {
            return Members.ofType("SourceWatermark")
                    .put("sourceWatermarkEnabled", it.isEnabled())
                    .put("producedType", it.producedType());
        } else if (ability instanceof Ability.WatermarkPushDown it) {
            return Members.ofType("WatermarkPushDown")
                    .put("watermarkExpr", it.watermark())
                    .put("rowtimeExpr", it.rowtime())
                    .put("idleTimeoutMillis", it.idleTimeoutMillis())
                    .put("watermarkParams", parameters(it.parameters()))
                    .put("producedType", it.producedType());
        }
        throw Members.unwritable(ability);
    }

    private static @Nullable Members parameters(Ability.@Nullable WatermarkParameters it) {
        return it == null
                ? null
                : new Members()
                        .put("emitStrategy", it.emitStrategy())
                        .put("alignGroupName", it.alignGroupName())
                        .put("alignMaxDrift", it.alignMaxDrift())
                        .put("alignUpdateInterval", it.alignUpdateInterval())
                        .put("sourceIdleTimeout", it.sourceIdleTimeoutMillis());
    }

    private static Members sinkAbility(SinkAbility ability) {
        if (ability instanceof SinkAbility.Overwrite it) {
            return Members.ofType("Overwrite").put("overwrite", it.isOverwrite());
        } else if (ability instanceof SinkAbility.Partitioning it) {
            return Members.ofType("Partitioning").put("partition", it.partition());
        } else if (ability instanceof SinkAbility.WritingMetadata it) {
            return Members.ofType("WritingMetadata")
                    .put("metadataKeys", it.metadataKeys())
                    .put("consumedType", it.consumedType());
        } else if (ability instanceof SinkAbility.TargetColumnWriting it) {
            return Members.ofType("TargetColumnWriting").put("targetColumns", it.targetColumns());
        } else if (ability instanceof SinkAbility.Bucketing) {
            return Members.ofType("Bucketing");
        }
        throw Members.unwritable(ability);
    }
}
