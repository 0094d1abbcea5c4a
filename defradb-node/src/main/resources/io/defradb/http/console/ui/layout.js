// Creates the parts that all pages share: headings, tabs, cards and notes.

import { element } from './dom.js';

/** Creates the heading of a page, and gives the browser tab its title. */
export function heading(title, { above, beside = [], actions = [] } = {}) {
  document.title = `${title} · DefraDB`;
  return element('div', { class: 'heading' }, element('div', { class: 'title' }, above, element('h1', {}, title), ...beside), element('div', { class: 'actions' }, ...actions));
}

/** Creates links to the views of one thing, from pairs of a label and an address. */
export function tabs(current, ...views) {
  return element('nav', { class: 'tabs', 'aria-label': 'Views' }, ...views.map(([label, href]) => element('a', { href, 'aria-current': label === current && 'page' }, label)));
}

/** Creates a card. `title` is a string, or an array of a string and controls. */
export function card(title, ...children) {
  const [name, ...actions] = [title].flat();
  return element('section', { class: 'card' }, element('div', { class: 'card-title' }, element('h2', {}, name), ...actions), ...children);
}

export function note(...children) {
  return element('p', { class: 'note' }, ...children);
}

export function empty(...children) {
  return element('p', { class: 'empty' }, ...children);
}
