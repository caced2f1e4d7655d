package org.apache.parquet;

import java.util.Map;
import org.apache.parquet.bytes.HeapByteBufferAllocator;
import org.apache.parquet.compression.CompressionCodecFactory;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.filter2.compat.FilterCompat;
import org.apache.parquet.format.converter.ParquetMetadataConverter;

/**
 * How files are read without Hadoop. In this package, since the constructor is for it alone; the builder beside it looks for
 * codecs of Hadoop, whether it is given others or not.
 */
public final class LocalReadOptions extends ParquetReadOptions {
    private static final int MAX_ALLOCATION_BYTES = 8 << 20;

    public LocalReadOptions(CompressionCodecFactory codecs) {
        super(
                false, // signed minima of strings
                false, // filters, by statistics
                false, // by dictionaries
                false, // by records
                false, // by the column index
                false, // by bloom filters
                false, // decryption outside the heap
                true, // checksums of pages
                false, // reads by Hadoop
                FilterCompat.NOOP,
                ParquetMetadataConverter.NO_FILTER,
                codecs,
                new HeapByteBufferAllocator(),
                MAX_ALLOCATION_BYTES,
                Map.of(),
                null,
                null,
                new PlainParquetConfiguration());
    }
}
