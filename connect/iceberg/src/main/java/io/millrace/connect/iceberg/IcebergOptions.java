package io.millrace.connect.iceberg;

import io.millrace.connect.TableOptions;
import io.millrace.connect.file.FileLocation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.iceberg.CatalogProperties;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.catalog.TableIdentifier;

/**
 * Where a table is, by the options of Iceberg's connector for Flink.
 *
 * @param name of the table in the SQL script
 * @param catalog name of its catalog
 * @param type {@code hadoop}, {@code rest} or {@code jdbc}
 * @param table its name in the catalog
 * @param access what the catalog needs to know
 * @param properties of the table, for when it is made
 */
record IcebergOptions(
        String name,
        String catalog,
        String type,
        TableIdentifier table,
        Map<String, String> access,
        Map<String, String> properties) {
    private static final ConfigOption<String> CATALOG_NAME = text("catalog-name");
    private static final ConfigOption<String> CATALOG_TYPE = text("catalog-type");
    private static final ConfigOption<String> DATABASE =
            ConfigOptions.key("catalog-database").stringType().defaultValue("default");
    private static final ConfigOption<String> TABLE = text("catalog-table");

    private static final List<String> REST = List.of("credential", "token", "scope", "oauth2-server-uri", "prefix");

    /** What properties of tables begin with. */
    private static final List<String> OF_TABLES = List.of("write.", "commit.", "history.");

    private static ConfigOption<String> text(String key) {
        return ConfigOptions.key(key).stringType().noDefaultValue();
    }

    static IcebergOptions read(TableOptions options) {
        String type = options.get(CATALOG_TYPE);
        Map<String, String> access = new HashMap<>();
        switch (type) {
            case "hadoop" -> {
                require(options, CatalogProperties.WAREHOUSE_LOCATION, access);
                String warehouse = access.getOrDefault(CatalogProperties.WAREHOUSE_LOCATION, "");
                if (!FileLocation.isHere(TableFiles.path(warehouse))) {
                    throw options.wrong(
                            "a 'hadoop' catalog must be on this machine, not in " + warehouse,
                            "Use 'catalog-type' = 'jdbc' or 'rest', whose tables can be stored there.");
                }
            }
            case "jdbc" -> {
                require(options, CatalogProperties.URI, access);
                require(options, CatalogProperties.WAREHOUSE_LOCATION, access);
                options.allUnder("jdbc.").forEach((key, value) -> access.put("jdbc." + key, value));
            }
            case "rest" -> {
                require(options, CatalogProperties.URI, access);
                find(options, CatalogProperties.WAREHOUSE_LOCATION, access);
                REST.forEach(key -> find(options, key, access));
                for (String prefix : List.of("rest.", "header.")) {
                    options.allUnder(prefix).forEach((key, value) -> access.put(prefix + key, value));
                }
            }
            default -> throw options.wrong("'catalog-type' is '" + type + "'", "It can be 'hadoop', 'rest' or 'jdbc'.");
        }
        return new IcebergOptions(
                options.table().name(),
                options.get(CATALOG_NAME),
                type,
                TableIdentifier.of(
                        options.get(DATABASE),
                        options.find(TABLE).orElse(options.table().name())),
                access,
                tableProperties(options));
    }

    private static void require(TableOptions options, String key, Map<String, String> into) {
        into.put(key, options.get(text(key)));
    }

    private static void find(TableOptions options, String key, Map<String, String> into) {
        options.find(text(key)).ifPresent(value -> into.put(key, value));
    }

    private static Map<String, String> tableProperties(TableOptions options) {
        Map<String, String> properties = new TreeMap<>();
        for (String prefix : OF_TABLES) {
            options.allUnder(prefix).forEach((key, value) -> properties.put(prefix + key, value));
        }
        find(options, TableProperties.FORMAT_VERSION, properties);
        return properties;
    }
}
