package io.millrace.connect.format;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.flink.table.types.logical.TimestampType;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class CutDigitsTest {
    private static List<String> warningsFor(String... fractions) {
        Logger logger = (Logger) LoggerFactory.getLogger(CutDigits.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            CutDigits column = new CutDigits(new TimestampType(3));
            TemporalText text = new TemporalText();
            for (String fraction : fractions) {
                byte[] bytes = ("1970-01-01 00:00:00." + fraction).getBytes(StandardCharsets.UTF_8);
                text.readTimestamp(bytes, 0, bytes.length, false);
                assertThat(column.millisOf(text)).isEqualTo(123);
            }
        } finally {
            logger.detachAppender(log);
        }
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void warnsOnceWhenLaterValuesHaveMoreDigits() {
        assertThat(warningsFor("123", "123000", "123456", "123789"))
                .singleElement()
                .asString()
                .contains("1970-01-01T00:00:00.123456", "TIMESTAMP(3)");
    }

    @Test
    void aColumnThatWasDeclaredToCutDigitsHasNoWarning() {
        assertThat(warningsFor("123456", "123", "123789")).isEmpty();
    }
}
