/** Tests the import and export of CSV and JSON files. */
@NullMarked
package io.defradb.node.files;

import org.jspecify.annotations.NullMarked;
