// Saves a file in the browser's folder for downloads.

import { element } from '../ui/dom.js';

const KEPT_MILLIS = 60_000;

export function download(name, parts) {
  const href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
  element('a', { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), KEPT_MILLIS);
}
