package io.millrace.spill;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ContainerMemoryTest {
    private static long queryMegabytes(long limit, long heap) {
        return new ContainerMemory(limit << 20, heap << 20).queryBytes() >> 20;
    }

    @Test
    void queriesGetWhatTheHeapAndTheRuntimeLeave() {
        assertThat(queryMegabytes(4096, 1024)).isEqualTo(256);
        assertThat(queryMegabytes(2048, 1344)).isEqualTo(214);
        assertThat(queryMegabytes(1024, 1024)).isEqualTo(64);
        assertThat(new ContainerMemory(Long.MAX_VALUE, 4096).queryBytes()).isEqualTo(1024);
    }
}
