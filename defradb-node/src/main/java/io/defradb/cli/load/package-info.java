/**
 * Turns the rows of a file into documents. {@link io.defradb.cli.load.FileSurvey} reads the whole
 * file first, and decides what its columns mean. {@link io.defradb.cli.load.DocumentMaker} then
 * converts each row. The package sends no requests.
 */
@NullMarked
package io.defradb.cli.load;

import org.jspecify.annotations.NullMarked;
