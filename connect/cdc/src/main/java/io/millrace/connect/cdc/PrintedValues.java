package io.millrace.connect.cdc;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.base.Json;
import io.millrace.plan.postgres.ConversionKernels;
import io.millrace.plan.postgres.Interval;
import io.millrace.plan.postgres.TextType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;
import org.postgresql.geometric.PGbox;
import org.postgresql.geometric.PGcircle;
import org.postgresql.geometric.PGline;
import org.postgresql.geometric.PGlseg;
import org.postgresql.geometric.PGpath;
import org.postgresql.geometric.PGpoint;
import org.postgresql.geometric.PGpolygon;
import org.postgresql.util.PGInterval;

/**
 * The types of PostgreSQL that Debezium converts to forms of its own. A column that is declared as text or a number gets that form, and one that
 * is declared with its own type gets the text that PostgreSQL prints.
 */
final class PrintedValues {
    /** The converter's setting for the latter: the names of the columns by table, in JSON. */
    static final String SETTING = "printed";

    private static final Set<String> TYPES = Set.of(
            "interval",
            "point",
            "box",
            "lseg",
            "path",
            "polygon",
            "circle",
            "line",
            "hstore",
            "geometry",
            "geography",
            "vector",
            "halfvec",
            "sparsevec",
            "bit");
    private static final List<Class<?>> GEOMETRIC = List.of(
            PGpoint.class, PGbox.class, PGlseg.class, PGpath.class, PGpolygon.class, PGcircle.class, PGline.class);
    private static final Pattern COORDINATE = Pattern.compile("-?\\d+\\.\\d+(E-?\\d+)?");

    private PrintedValues() {}

    static boolean hasOtherForm(String type) {
        return TYPES.contains(type);
    }

    static boolean isAskedBy(LogicalType declared) {
        return TextType.of(declared)
                .filter(type -> type.family() == TextType.Family.INTERVAL || type.family() == TextType.Family.OPAQUE)
                .isPresent();
    }

    static Map<String, Set<String>> parse(String setting) {
        try {
            return Json.mapper().readValue(setting, new TypeReference<>() {});
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Debezium has parsed some values with the driver's classes. */
    static @Nullable String text(@Nullable Object value) {
        if (value instanceof PGInterval interval) {
            long seconds = (interval.getHours() * 60L + interval.getMinutes()) * 60 + interval.getWholeSeconds();
            return new Interval(
                            interval.getYears() * 12 + interval.getMonths(),
                            interval.getDays(),
                            TimeUnit.SECONDS.toMicros(seconds) + interval.getMicroSeconds())
                    .toString();
        } else if (value != null && GEOMETRIC.contains(value.getClass())) {
            return COORDINATE
                    .matcher(value.toString())
                    .replaceAll(
                            number -> ConversionKernels.printValue(Double.parseDouble(number.group()), "float8", ""));
        }
        return PostgresValues.text(value);
    }
}
