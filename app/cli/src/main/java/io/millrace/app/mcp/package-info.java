/** {@code millrace mcp}: a Model Context Protocol server whose tools read a running server's HTTP API and a project's files. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.mcp;
