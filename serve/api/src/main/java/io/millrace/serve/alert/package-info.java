/**
 * From rows to alerts to messages. All that is known of alerts is in one topic, which every serving process shows; only the process
 * that runs a pipeline raises and sends its alerts.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.serve.alert;
