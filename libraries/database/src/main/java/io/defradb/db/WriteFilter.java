package io.defradb.db;

import io.defradb.document.Value;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Selects the documents of a collection that a node may write.
 *
 * @param json identifies the filter
 * @param predicate tests a document, given its values by field name
 */
public record WriteFilter(String json, Predicate<Function<String, Value>> predicate) {}
