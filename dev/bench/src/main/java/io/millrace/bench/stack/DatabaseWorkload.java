package io.millrace.bench.stack;

import java.math.BigDecimal;

/** Which database {@link DatabaseBench} imports. */
public sealed interface DatabaseWorkload {
    /** For people. */
    String name();

    /** See {@link ShopDatabase}. */
    record Shop(int orders) implements DatabaseWorkload {
        @Override
        public String name() {
            return "the shop";
        }
    }

    /** See {@link TpchDatabase}. */
    record Tpch(double scale) implements DatabaseWorkload {
        @Override
        public String name() {
            return "TPC-H at scale "
                    + BigDecimal.valueOf(scale).stripTrailingZeros().toPlainString();
        }
    }
}
