package io.defradb.cli.cell;

/**
 * A value of a CSV file. It stays a text until the type of its field is known.
 *
 * @param isGuarded whether an apostrophe has marked it as text
 */
public record Cell(String text, boolean isGuarded) {}
