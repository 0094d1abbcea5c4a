package io.defradb.connect.source.settings;

/**
 * The settings for fields that have a logical type.
 *
 * @param usesConnectTimeTypes whether Connect's types replace Debezium's where they keep every
 *     digit
 * @param omitsInvalidValues whether a value that does not fit its type is omitted instead of
 *     causing an error
 */
public record LogicalTyping(boolean usesConnectTimeTypes, boolean omitsInvalidValues) {}
