package io.millrace.connect.webhook;

import io.millrace.connect.flink.ConnectorTableFactory;

/** The {@code webhook} connector under Flink; what cannot be delivered there is logged. */
public final class WebhookTableFactory extends ConnectorTableFactory {
    public WebhookTableFactory() {
        super(WebhookConnector.class, WebhookConnector::new);
    }
}
