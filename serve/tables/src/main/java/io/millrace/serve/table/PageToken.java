package io.millrace.serve.table;

import io.millrace.serve.store.Search.Position;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * A position in a query's order as text for a URL: the table's generation, the sequence number, each cell, and a checksum, separated by
 * dots. The checksum also covers the table's name, the filters and the order, so a token that belongs to others is refused.
 */
final class PageToken {
    private PageToken() {}

    static String write(Position position, TableDescriptor table, long generation, TableQuery query) {
        StringBuilder text = new StringBuilder().append(generation).append('.').append(position.sequence());
        for (Object cell : position.cells()) {
            text.append('.');
            if (cell instanceof byte[] bytes) {
                text.append('b').append(Base64.getUrlEncoder().withoutPadding().encodeToString(bytes));
            } else if (cell != null) {
                text.append(cell);
            }
        }
        return text + "." + checksum(text.toString(), table, query);
    }

    /** @throws QueryException unless {@link #write} made it for the same filters, order and generation */
    static Position read(String token, TableDescriptor table, long generation, TableQuery query) {
        int end = token.lastIndexOf('.');
        if (end < 0 || !token.substring(end + 1).equals(checksum(token.substring(0, end), table, query))) {
            throw new QueryException(
                    "The value of 'after' does not belong to this query.",
                    "Pass the 'next' of the previous response, with the same filters and order.");
        }
        String[] parts = token.substring(0, end).split("\\.", -1);
        if (!parts[0].equals(Long.toString(generation))) {
            throw new QueryException(
                    "The value of 'after' has expired: table '" + table.name()
                            + "' was rebuilt or reloaded after the previous page was read.",
                    "Start again at the first page, without 'after'.");
        }
        List<@Nullable Object> cells = new ArrayList<>();
        for (int i = 2; i < parts.length; i++) {
            cells.add(cell(parts[i]));
        }
        return new Position(cells, Long.parseLong(parts[1]));
    }

    private static @Nullable Object cell(String text) {
        if (text.startsWith("b")) {
            return Base64.getUrlDecoder().decode(text.substring(1));
        }
        return text.isEmpty() ? null : Long.valueOf(text);
    }

    private static String checksum(String text, TableDescriptor table, TableQuery query) {
        List<String> filters = query.filters().stream()
                .map(filter -> filter.column().name() + " " + filter.comparison() + " " + filter.value())
                .sorted()
                .toList();
        List<String> orders = query.orders().stream()
                .map(order -> order.term() + " " + order.column().type())
                .toList();
        CRC32 checksum = new CRC32();
        checksum.update((text + " " + table.name() + filters + orders).getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(checksum.getValue());
    }
}
