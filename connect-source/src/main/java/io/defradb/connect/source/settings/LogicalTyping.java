package io.defradb.connect.source.settings;

/**
 * The settings for fields that have a logical type.
 *
 * @param areTimesOfConnect whether Connect's types replace Debezium's where they keep every digit
 * @param isMisfitOmitted whether a value that does not fit its type is left out, and is no error
 */
public record LogicalTyping(boolean areTimesOfConnect, boolean isMisfitOmitted) {}
