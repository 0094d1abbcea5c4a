// Formats numbers, sizes, times and identifiers for people.

const CHARACTERS_MAX = 300;

export function count(number) {
  return number.toLocaleString('en');
}

export function counted(number, noun) {
  return `${count(number)} ${noun}${number === 1 ? '' : 's'}`;
}

export function age(seconds) {
  const [size, unit] = [[86400, 'd'], [3600, 'h'], [60, 'min']].find(([each]) => seconds >= 2 * each) ?? [1, 's'];
  return `${Math.floor(Math.max(0, seconds) / size)} ${unit}`;
}

export function bytes(number) {
  const power = Math.min(6, Math.floor(Math.log10(Math.max(1, number)) / 3));
  return power ? `${(number / 1000 ** power).toFixed(1)} ${'kMGTPE'[power - 1]}B` : `${number} B`;
}

/** Returns a time in the browser's language and time zone. */
export function moment(time) {
  return new Date(time).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'medium' });
}

export function shorten(id) {
  return id.length > 20 ? `${id.slice(0, 10)}…${id.slice(-6)}` : id;
}

/** Returns only the beginning of a large text, which would slow down the browser. */
export function clip(text) {
  return text.length > CHARACTERS_MAX ? `${text.slice(0, CHARACTERS_MAX)}…` : text;
}

/** Returns the name in a DID, or the end of its key. */
export function principalName(did) {
  return did.startsWith('did:key:') ? `did:key:…${did.slice(-8)}` : did.replace(/^did:(apikey|oidc|cert):/, '');
}
