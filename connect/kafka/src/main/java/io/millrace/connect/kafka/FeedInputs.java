package io.millrace.connect.kafka;

import io.millrace.connect.TableOptions;
import io.millrace.dataflow.TableDefinition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;

/**
 * The inputs that a table lists in one option, such as topics. When an edit adds some, the table keeps the feed that it had, with its history,
 * and gets another one for those that were added.
 */
final class FeedInputs {
    /** A feed is stored with only a digest of its inputs, so subsets are tried, the largest first. This covers all of 14 inputs. */
    private static final int MAX_TRIED = 1 << 14;

    private final FedConnector connector;
    private final TableDefinition table;
    private final ConfigOption<List<String>> option;
    private final List<String> all;

    FeedInputs(FedConnector connector, TableDefinition table, ConfigOption<List<String>> option) {
        this.connector = connector;
        this.table = table;
        this.option = option;
        this.all = new TableOptions(table).get(option).stream().distinct().toList();
    }

    /** The inputs without which the table would read one of these feeds; none if there are no such. */
    List<String> addedTo(Set<String> digests) {
        Deque<List<String>> candidates = new ArrayDeque<>(List.of(List.of()));
        int tried = 0;
        while (!digests.isEmpty() && !candidates.isEmpty()) {
            List<String> fewer = candidates.remove();
            int from = fewer.isEmpty() ? 0 : all.indexOf(fewer.get(fewer.size() - 1)) + 1;
            for (String input : all.subList(from, all.size())) {
                List<String> added =
                        Stream.concat(fewer.stream(), Stream.of(input)).toList();
                if (added.size() == all.size() || ++tried > MAX_TRIED) {
                    return List.of();
                }
                TableOptions before = new TableOptions(without(added));
                if (digests.contains(FeedDirectory.digest(connector.identifier(), connector.identity(before)))) {
                    return connector.overlaps(before, new TableOptions(only(added))) ? List.of() : added;
                }
                candidates.add(added);
            }
        }
        return List.of();
    }

    TableDefinition without(List<String> added) {
        return only(all.stream().filter(input -> !added.contains(input)).toList());
    }

    TableDefinition only(List<String> inputs) {
        // As a table writes them, so that readers of one feed agree on its options.
        String text = inputs.stream()
                .map(input -> input.matches("[^;'\"]*") ? input : "'" + input.replace("'", "''") + "'")
                .collect(Collectors.joining(";"));
        Map<String, String> options = new HashMap<>(table.options());
        options.put(option.key(), text);
        return new TableDefinition(
                table.identifier(),
                table.name(),
                table.physicalType(),
                table.primaryKey(),
                table.partitionKeys(),
                options);
    }
}
