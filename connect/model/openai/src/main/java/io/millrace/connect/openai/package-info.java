/** The model provider {@code openai}: chat completions and embeddings from any endpoint that speaks OpenAI's protocol. */
@org.jspecify.annotations.NullMarked
package io.millrace.connect.openai;
