/**
 * The ways in which files spell single values: numbers and dates of spreadsheets, text that would
 * be a formula, and the extended JSON of MongoDB. Each class reads or writes one kind of value.
 */
@NullMarked
package io.defradb.cli.cell;

import org.jspecify.annotations.NullMarked;
