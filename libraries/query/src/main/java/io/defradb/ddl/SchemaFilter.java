package io.defradb.ddl;

import org.jspecify.annotations.Nullable;

/**
 * The criteria for listing collection schemas from the catalog: a version ID, a schema root ID and
 * a name, each optional. A schema must match all members that are set.
 */
public record SchemaFilter(
    @Nullable String versionId, @Nullable String root, @Nullable String name) {}
