/**
 * Measures throughput and lag during a quickstart run, from its Kafka topics and the data lake's
 * position, and draws them as an SVG chart at its end. Independent of what the run does.
 */
@NullMarked
package io.defradb.quickstart.chart;

import org.jspecify.annotations.NullMarked;
