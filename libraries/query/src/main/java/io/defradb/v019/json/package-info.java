/**
 * Reproduces the JSON error messages of DefraDB v0.19, which are those of Go's {@code
 * encoding/json}. Entry points: {@link io.defradb.v019.json.GoJsonWording} for values of the wrong
 * type, {@link io.defradb.v019.json.JsonErrorExplainer} for invalid texts. {@link
 * io.defradb.v019.json.LensShapes} declares the JSON of lenses.
 */
@NullMarked
package io.defradb.v019.json;

import org.jspecify.annotations.NullMarked;
