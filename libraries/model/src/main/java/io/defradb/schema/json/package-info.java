/**
 * The JSON in which the catalog stores collection versions: {@link
 * io.defradb.schema.json.CollectionVersionCodec}.
 */
@NullMarked
package io.defradb.schema.json;

import org.jspecify.annotations.NullMarked;
