// Creates elements. Strings always become text nodes, so markup in them has no effect.

/** Creates an element: `element('td', {class: 'id', onclick: f}, 'text', child)`. Children that are null or false are left out. */
export function element(name, attributes = {}, ...children) {
  return build(document.createElement(name), attributes, children);
}

export function drawing(name, attributes = {}, ...children) {
  return build(document.createElementNS('http://www.w3.org/2000/svg', name), attributes, children);
}

function build(made, attributes, children) {
  for (const [key, value] of Object.entries(attributes)) {
    if (key.startsWith('on')) {
      made.addEventListener(key.slice(2), value);
    } else if (isPresent(value)) {
      made.setAttribute(key, value === true ? '' : value);
    }
  }
  made.append(...children.filter(isPresent));
  return made;
}

function isPresent(value) {
  return value !== null && value !== undefined && value !== false;
}

/** Replaces the children of `host`. If one of them had the focus, it moves to the new element with the same `data-key`. */
export function fill(host, ...children) {
  const key = host.contains(document.activeElement) && document.activeElement.dataset.key;
  host.replaceChildren(...children.filter(isPresent));
  if (key) {
    host.querySelector(`[data-key="${CSS.escape(key)}"]`)?.focus({ preventScroll: true });
  }
}

/** Like `fill`, but leaves equal content in place, so that selected text stays selected. */
export function update(host, ...children) {
  const wanted = children.filter(isPresent);
  if (wanted.length !== host.children.length || wanted.some((child, i) => !child.isEqualNode(host.children[i]))) {
    fill(host, ...wanted);
  }
}

export function button(label, onclick, attributes = {}) {
  return element('button', { type: 'button', ...attributes, onclick }, ...[label].flat());
}

/** Creates a select from pairs of a value and its label. */
export function select(attributes, options, chosen) {
  return element('select', attributes, ...options.map(([value, label]) => element('option', { value, selected: value === chosen }, label)));
}

export function labelled(label, control, hint) {
  return element('label', { class: 'labelled' }, element('span', {}, label), control, hint && element('small', {}, hint));
}

export function checkbox(label, attributes = {}) {
  return element('label', { class: 'check' }, element('input', { type: 'checkbox', ...attributes }), label);
}

export function badge(label, tone = '') {
  return element('span', { class: `badge ${tone}` }, label);
}

export function faint(...children) {
  return element('span', { class: 'faint' }, ...children);
}

export function forScreenReaders(label) {
  return element('span', { class: 'unseen' }, label);
}

/** Creates a container that the keyboard can scroll. */
export function scroller(label, ...children) {
  return element('div', { class: 'scroller', tabindex: 0, role: 'group', 'aria-label': label, 'data-key': label }, ...children);
}

export function table(label, heads, rows) {
  return scroller(label, element(
    'table',
    {},
    element('thead', {}, element('tr', {}, ...heads.map((head) => element('th', { scope: 'col' }, head)))),
    element('tbody', {}, ...rows.map((cells) => element('tr', {}, ...cells.map((cell) => element('td', {}, cell))))),
  ));
}
