package io.millrace.sql.policy;

import io.millrace.sql.exec.RowTest;
import java.util.List;
import java.util.stream.Stream;

/** The condition of a policy, divided at {@code AND} and {@code OR}, so that each part can use an index of its own, and fails alone. */
sealed interface BoundCondition {
    Stream<RowTest> tests();

    record Test(RowTest test) implements BoundCondition {
        @Override
        public Stream<RowTest> tests() {
            return Stream.of(test);
        }
    }

    record Connected(boolean isAnd, List<BoundCondition> parts) implements BoundCondition {
        @Override
        public Stream<RowTest> tests() {
            return parts.stream().flatMap(BoundCondition::tests);
        }
    }

    /** It does not fit the project. */
    record Invalid(String reason) implements BoundCondition {
        @Override
        public Stream<RowTest> tests() {
            return Stream.empty();
        }
    }
}
