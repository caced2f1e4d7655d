/** Tests that enforce the rules of ARCHITECTURE.md across all modules. */
@org.jspecify.annotations.NullMarked
package io.millrace.architecture;
