package io.defradb.quickstart.chart;

/**
 * One data point in the chart of a quickstart run: Kafka offsets, the data lake's progress and
 * change event latency at one moment.
 *
 * @param seconds time since the start
 * @param in number of records in the topic that the sink reads
 * @param out end offset of the source's topic, which includes transaction markers
 * @param lake end offset of the lake's files in that topic
 * @param lagMedian median milliseconds from a change in the hub to the arrival of its event at a
 *     reader, of the events read since the last sample; -1 = none
 * @param lagMax maximum of the same delays
 */
public record RunSample(
    double seconds, long in, long out, long lake, double lagMedian, double lagMax) {}
