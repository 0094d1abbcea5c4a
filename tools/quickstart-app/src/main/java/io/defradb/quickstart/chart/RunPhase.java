package io.defradb.quickstart.chart;

/**
 * A named phase of a quickstart run with its start time in seconds, shown as a label in the run's
 * throughput chart.
 */
record RunPhase(double seconds, String name) {}
