/** The model provider {@code onnx}: columns become tensors, ONNX Runtime computes, tensors become columns. */
@org.jspecify.annotations.NullMarked
package io.millrace.connect.onnx;
