/** Decodes text from files, pipes and requests, and describes positions and errors in it. */
@NullMarked
package io.defradb.text;

import org.jspecify.annotations.NullMarked;
