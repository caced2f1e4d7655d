package io.millrace.app.command;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.pattern.CompositeConverter;
import io.millrace.data.Secrets;

/** Takes passwords out of lines of a log, whoever writes them; {@code logback.xml} names it. */
public final class HidingConverter extends CompositeConverter<ILoggingEvent> {
    @Override
    protected String transform(ILoggingEvent event, String line) {
        return Secrets.hide(line);
    }
}
