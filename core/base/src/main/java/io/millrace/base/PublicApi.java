package io.millrace.base;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks Millrace's supported Java API: code that compiles against it keeps compiling and linking with later releases. On a
 * package it covers all public types of that package, but not its subpackages. Everything else is internal, even where it is public.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.PACKAGE, ElementType.TYPE})
public @interface PublicApi {}
