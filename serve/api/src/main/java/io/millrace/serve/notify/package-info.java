/** The ways in which a message about alerts leaves: webhook, Slack, Teams, mail, Alertmanager, Kafka. */
@org.jspecify.annotations.NullMarked
package io.millrace.serve.notify;
