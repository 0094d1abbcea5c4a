package io.defradb.fleet.description;

/** An access policy with its name in the file, its ID on all members, and its YAML or JSON. */
public record NamedPolicy(String name, String id, String text) {}
