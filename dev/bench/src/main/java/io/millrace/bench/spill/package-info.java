/** State that is larger than memory: the native engine beside Flink on RocksDB. */
@org.jspecify.annotations.NullMarked
package io.millrace.bench.spill;
