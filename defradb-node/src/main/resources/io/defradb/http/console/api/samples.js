// Samples the node's health and figures, and keeps the latest samples for charts.

import { ask, send } from './http.js';

const KEPT_MILLIS = 10 * 60_000;
const METRIC = /^defradb_(?!fleet)(\w+)(?:\{\w+="((?:[^"\\]|\\.)*)"[^}]*\})? (\S+)$/gm;

/** The samples of this browser tab, the oldest first. */
export const samples = [];

/** Takes a sample. Sources that the caller may not read are added to the set `denied`, and are not requested again. */
export async function takeSample(denied, signal) {
  const optional = async (source, read) => {
    try {
      return denied.has(source) ? null : await read();
    } catch (error) {
      if (error.status === 403) {
        denied.add(source);
      } else if (error.status !== 500) { // the health check reports a failing store
        throw error;
      }
      return null;
    }
  };
  const [failure, feed, metrics, sinks, reach, requests] = await Promise.all([
    send('/health-check', { base: '', signal }).then(() => null, (error) => error.message),
    optional('feed', () => ask('/changes/info', { signal })),
    optional('metrics', async () => parseMetrics(await (await send('/metrics', { base: '', signal })).text())),
    optional('sinks', () => ask('/ingest/positions', { signal })),
    optional('reach', () => ask('/p2p/reach', { signal }).catch((error) => (error.status === 400 ? null : Promise.reject(error)))), // the network may be off
    optional('requests', () => ask('/activity/requests', { signal })),
  ]);
  const sample = { time: Date.now(), failure, feed, metrics: metrics ?? new Map(), sinks: sumBySink(sinks?.positions ?? []) };
  samples.push(sample);
  samples.splice(0, samples.findIndex(({ time }) => time > sample.time - KEPT_MILLIS));
  return { ...sample, connections: reach?.Connections ?? [], requests };
}

/** Returns a metric of a sample, by its name without the prefix and by the value of its first label. */
export function metric(sample, name, label = '') {
  return sample.metrics.get(name)?.get(label);
}

/** Returns the points `{ time, value }` of a figure. */
export function series(read) {
  return samples.map((sample) => ({ time: sample.time, value: read(sample) })).filter(({ value }) => Number.isFinite(value));
}

/** Returns the growth of a figure per second. A restart resets counters, so decreases are left out. */
export function rates(read) {
  const points = series(read);
  return points.slice(1).map(({ time, value }, i) => ({ time, value: ((value - points[i].value) * 1000) / (time - points[i].time) })).filter(({ value }) => value >= 0);
}

function parseMetrics(text) {
  const metrics = new Map();
  for (const [, name, label = '', value] of text.matchAll(METRIC)) {
    metrics.set(name, (metrics.get(name) ?? new Map()).set(label.replace(/\\(.)/g, '$1'), Number(value)));
  }
  return metrics;
}

function sumBySink(positions) {
  const sinks = new Map();
  for (const { sink, offset, time } of positions) {
    const sum = sinks.get(sink) ?? { records: 0, time: 0 };
    sinks.set(sink, { records: sum.records + Number(JSON.stringify(offset)), time: Math.max(sum.time, Date.parse(time)) });
  }
  return sinks;
}
