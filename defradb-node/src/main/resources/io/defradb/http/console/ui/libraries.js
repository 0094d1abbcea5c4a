// Loads a library when a page first needs it.

import { element } from './dom.js';

const loading = new Map();

/** Loads scripts and style sheets of the console's folder. Scripts run in the given order. */
export function loadLibraries(...names) {
  return Promise.all(names.map((name) => loading.get(name) ?? loading.set(name, load(name)).get(name)));
}

function load(name) {
  return new Promise((onload, reject) => {
    const onerror = () => {
      loading.delete(name);
      reject(new Error(`The node does not answer: ${name} was not loaded.`));
    };
    const url = `console/${name}`;
    const made = name.endsWith('.css') ? element('link', { rel: 'stylesheet', href: url, onload, onerror }) : element('script', { src: url, onload, onerror });
    made.async = false;
    document.head.append(made);
  });
}
