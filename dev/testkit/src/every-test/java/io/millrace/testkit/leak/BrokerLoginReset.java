package io.millrace.testkit.leak;

import java.lang.reflect.Field;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Removes the logins of {@code BrokerLogins} after every test class. A command registers them by address for the rest of its process,
 * and the broker of a later class can get the same free port. Its clients would then speak TLS to a plain listener, and time out.
 */
public final class BrokerLoginReset implements AfterAllCallback {
    /** Called by the service loader. */
    public BrokerLoginReset() {}

    @Override
    public void afterAll(ExtensionContext context) throws ReflectiveOperationException {
        if (context.getParent().flatMap(ExtensionContext::getTestClass).isPresent()) {
            return; // the outer class may still need them
        }
        try {
            Field logins = Class.forName("io.millrace.data.BrokerLogins").getDeclaredField("BY_ADDRESS");
            logins.setAccessible(true);
            ((Map<?, ?>) logins.get(null)).clear();
        } catch (ClassNotFoundException e) {
            // This module has no Kafka client.
        }
    }
}
