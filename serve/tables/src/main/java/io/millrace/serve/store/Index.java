package io.millrace.serve.store;

import java.util.List;
import java.util.stream.Collectors;

/**
 * An ordered index. Each segment has {@linkplain SegmentIndex its own part} of it.
 *
 * @param signature identifies these parts; indexes with the same terms share them
 */
public record Index(String name, List<SortKey> terms, String signature) {
    public Index(String name, List<SortKey> terms) {
        this(
                name,
                terms,
                terms.stream()
                        .map(term -> (term.descending() ? "-" : "+") + term.attribute())
                        .collect(Collectors.joining()));
    }
}
