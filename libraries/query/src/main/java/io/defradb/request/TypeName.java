package io.defradb.request;

/**
 * The {@code __typename} meta-field in a parsed GraphQL request, with the type name that it
 * returns.
 */
public record TypeName(String responseName, String typeName) implements RootField, Selection {}
