/** The features of the product that a run can use, each as a {@code Feature}. */
@NullMarked
package io.defradb.simulation.feature;

import org.jspecify.annotations.NullMarked;
