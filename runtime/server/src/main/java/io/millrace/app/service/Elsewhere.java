package io.millrace.app.service;

/** @deprecated use {@link RemotePipelines} */
@Deprecated
public interface Elsewhere extends RemotePipelines {}
