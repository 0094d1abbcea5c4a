// Draws a small chart of a figure over time. The vertical axis begins at zero.

import { drawing } from './dom.js';
import { age } from './format.js';

const [WIDTH, HEIGHT] = [200, 50];
/** Points that are further apart are not connected, because no samples were taken between them. */
const GAP_MILLIS = 20_000;

export function chart(label, points, format) {
  const end = points.at(-1)?.time ?? 0;
  const span = Math.max(1, end - (points[0]?.time ?? 0));
  const peak = Math.max(0, ...points.map(({ value }) => value));
  const x = ({ time }) => (WIDTH * (1 - (end - time) / span)).toFixed(1);
  const y = ({ value }) => (HEIGHT - 1 - (peak && (value / peak) * (HEIGHT - 6))).toFixed(1);
  const runs = [];
  points.forEach((point, i) => (i && point.time - points[i - 1].time < GAP_MILLIS ? runs.at(-1).push(point) : runs.push([point])));
  const line = (run) => run.map((point) => `${x(point)},${y(point)}`).join('L');
  return drawing(
    'svg',
    { class: 'chart', viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img', 'data-points': points.length },
    drawing('title', {}, `${label}: at most ${format(peak)} in the last ${age(span / 1000)}`),
    drawing('path', { class: 'line', d: runs.map((run) => `M${line(run)}h0`).join('') }),
  );
}
