package io.defradb.fleet;

public interface Fleet {}
