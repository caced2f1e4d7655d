/** Tests that enforce the rules of ARCHITECTURE.md and docs/design/code.md across all modules. */
@org.jspecify.annotations.NullMarked
package io.millrace.architecture;
