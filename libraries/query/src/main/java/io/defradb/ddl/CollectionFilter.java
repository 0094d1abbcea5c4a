package io.defradb.ddl;

import org.jspecify.annotations.Nullable;

/**
 * The criteria for listing collection versions from the catalog: a name, a version ID or a
 * collection ID, and whether to include inactive versions. Only the first of name, version ID and
 * collection ID that is set counts, except that a version ID next to a name must be that of the
 * active version.
 *
 * @param isInactiveShown whether to include inactive versions; a version selected by its ID is
 *     always included
 */
public record CollectionFilter(
    @Nullable String name,
    @Nullable String versionId,
    @Nullable String collectionId,
    boolean isInactiveShown) {}
