// Shows the members of the fleet with their last reports. Search, filter and order apply to all members; the table shows one page.

import { ask } from '../api/http.js';
import { element, scroller } from '../ui/dom.js';
import { age, bytes, clip, count } from '../ui/format.js';
import { card, heading } from '../ui/layout.js';
import { noticeParts } from '../ui/notice.js';
import { poll } from '../ui/poll.js';

const AGAIN_MILLIS = 5000;
const PAGE_ROWS = 100;
/** The states in the order of urgency, which is the table's first order. */
const STATES = ['cloned', 'failing', 'silent', 'lagging', 'unknown', 'ok', 'revoked'];
const collator = new Intl.Collator(undefined, { numeric: true });

/** Each column has a value to sort by, and optionally a function that makes its cell. */
const COLUMNS = [
  { head: 'name', value: (member) => member.name },
  { head: 'state', value: (member) => STATES.indexOf(member.state), cell: (value, member) => element('span', { class: `state ${member.state}` }, member.state) },
  { head: 'role', value: (member) => member.role },
  { head: 'labels', value: labels },
  { head: 'last contact', value: silence, cell: (seconds, member) => (seconds === Infinity ? (member.report ? '' : 'never') : seconds < 2 ? 'now' : `${age(seconds)} ago`) },
  { head: 'hub', value: (member) => member.hub },
  { head: 'version', value: (member) => member.report?.version },
  { head: 'description', isNumber: true, value: (member) => member.report?.description, cell: description },
  { head: 'backlog', isNumber: true, value: (member) => member.report?.backlog, cell: count },
  { head: 'its age', isNumber: true, value: (member) => (member.report?.backlog ? member.report.backlogAgeSeconds : null), cell: age },
  { head: 'withheld', isNumber: true, value: (member) => member.report?.account?.withheld, cell: count },
  { head: 'lost', isNumber: true, value: (member) => member.report?.account?.lost, cell: count },
  { head: 'free disk', isNumber: true, value: (member) => member.report?.freeDiskBytes, cell: bytes },
  { head: 'rejected', isNumber: true, value: (member) => member.report?.rejectedCommits, cell: count },
  { head: 'sent', isNumber: true, value: (member) => member.report?.sentBytes, cell: bytes },
  { head: 'received', isNumber: true, value: (member) => member.report?.receivedBytes, cell: bytes },
];

export async function show(page, { signal }) {
  let fleet;
  try {
    fleet = await load(signal);
  } catch (error) {
    signal.throwIfAborted();
    page.append(heading('Fleet'));
    if (!error.message.includes('belongs to no fleet')) {
      throw error;
    }
    page.append(card('No fleet', element('p', { class: 'faint' }, error.message)));
    return;
  }
  const view = new View(page, fleet);
  await poll(AGAIN_MILLIS, signal, async () => view.update(await load(signal)), (error) => view.markOutdated(error));
}

async function load(signal) {
  const fleet = await ask('/fleet/status', { signal });
  const counted = ['description', 'backlog', 'backlogAgeSeconds', 'freeDiskBytes', 'rejectedCommits', 'sentBytes', 'receivedBytes'];
  for (const { report } of fleet.members) {
    counted.filter((name) => report?.[name]?.rawJSON).forEach((name) => (report[name] = Number(report[name].rawJSON)));
  }
  return fleet;
}

/** The page. Its controls stay in place during an update, so they keep the focus. */
class View {
  state = '';
  order = COLUMNS[1];
  direction = 1;
  first = 0;

  constructor(page, fleet) {
    this.note = element('span', { class: 'faint' });
    this.outdated = element('span', { class: 'problem', role: 'alert' });
    this.filters = new Map(['', ...STATES].map((state) => [state, this.button(state, () => (this.state = state), { class: `count ${state}`, 'data-state': state })]));
    this.search = element('input', { type: 'search', 'aria-label': 'Search members', placeholder: 'name, label, version, problem', size: 32, oninput: () => this.draw(0) });
    this.range = element('span', { class: 'faint', id: 'range' });
    this.previous = element('button', { onclick: () => this.draw(this.first - PAGE_ROWS) }, 'Previous');
    this.next = element('button', { id: 'next', onclick: () => this.draw(this.first + PAGE_ROWS) }, 'Next');
    this.heads = new Map(COLUMNS.map((column) => [column, element('th', { class: column.isNumber ? 'number' : null }, this.button(column.head, () => this.sortBy(column)))]));
    this.rows = element('tbody');
    page.append(
      heading(`Fleet ${fleet.name}`, { beside: [this.note, this.outdated] }),
      element('div', { class: 'bar' }, ...this.filters.values()),
      element('div', { class: 'bar' }, this.search, this.previous, this.next, this.range),
      element('section', { class: 'card' }, scroller('Members', element('table', { class: 'members' }, element('thead', {}, element('tr', {}, ...this.heads.values())), this.rows))),
    );
    this.update(fleet);
  }

  /** Creates a button that changes the selection and returns to the first page. */
  button(label, change, attributes = {}) {
    const onclick = () => {
      change();
      this.draw(0);
    };
    return element('button', { ...attributes, onclick }, label);
  }

  sortBy(column) {
    this.direction = column === this.order ? -this.direction : 1;
    this.order = column;
  }

  update(fleet) {
    this.fleet = fleet;
    this.outdated.textContent = '';
    this.note.textContent = `description ${fleet.description} · seen from ${fleet.self}${fleet.hasKey ? ', which has the key' : ''} · rejected connections: ${count(fleet.rejectedConnections)}`;
    for (const [state, button] of this.filters) {
      const members = fleet.members.filter((member) => !state || member.state === state).length;
      button.replaceChildren(element('b', {}, count(members)), ` ${state || 'members'}`);
      button.classList.toggle('none', members === 0);
    }
    this.draw(this.first);
  }

  markOutdated(error) {
    this.outdated.textContent = `Shown as of ${new Date(this.fleet.time).toLocaleTimeString()}. ${error.message}`;
  }

  draw(first) {
    const members = this.selected();
    this.first = Math.max(0, Math.min(first, Math.floor((members.length - 1) / PAGE_ROWS) * PAGE_ROWS));
    const shown = members.slice(this.first, this.first + PAGE_ROWS);
    const rows = element('tbody', {}, ...shown.flatMap((member) => rowsOf(member, this.fleet)));
    if (!rows.isEqualNode(this.rows)) {
      this.rows.replaceWith(rows);
      this.rows = rows;
    }
    this.range.textContent = shown.length ? `${count(this.first + 1)} to ${count(this.first + shown.length)} of ${count(members.length)}` : 'No member matches.';
    this.previous.disabled = this.first === 0;
    this.next.disabled = this.first + PAGE_ROWS >= members.length;
    this.filters.forEach((button, state) => button.setAttribute('aria-pressed', state === this.state));
    this.heads.forEach((head, column) => head.setAttribute('aria-sort', column !== this.order ? 'none' : this.direction > 0 ? 'ascending' : 'descending'));
  }

  /** Returns the members that match, sorted. Members without a value come last in both directions. */
  selected() {
    const words = this.search.value.toLowerCase().split(/\s+/).filter((word) => word);
    return this.fleet.members
      .filter((member) => (!this.state || member.state === this.state) && matches(member, words))
      .map((member) => ({ member, value: this.order.value(member, this.fleet) ?? null }))
      .sort((a, b) => (a.value === null) - (b.value === null) || this.direction * compare(a.value, b.value) || collator.compare(a.member.name, b.member.name))
      .map(({ member }) => member);
  }
}

function compare(a, b) {
  return typeof a === 'string' ? collator.compare(a, b) : (a > b) - (a < b);
}

function matches(member, words) {
  const all = [member.name, member.peerId, member.role, member.group, member.hub, member.state, labels(member), member.report?.version, ...problems(member), ...notes(member)].join(' ').toLowerCase();
  return words.every((word) => all.includes(word));
}

/** Returns the row of a member, followed by a row for each of its problems and notes. */
function rowsOf(member, fleet) {
  const cells = COLUMNS.map(({ value, cell = text, isNumber }) => {
    const known = value(member, fleet) ?? null;
    return element('td', { class: isNumber ? 'number' : null, title: cell === text && known ? text(known) : null }, known === null ? '' : cell(known, member, fleet));
  });
  cells[0].title = member.peerId;
  return [
    element('tr', { class: 'member' }, ...cells),
    ...problems(member).map((problem) => element('tr', {}, element('td', { class: 'problem', colspan: COLUMNS.length }, ...noticeParts(problem)))),
    ...notes(member).map((note) => element('tr', {}, element('td', { class: 'remark faint', colspan: COLUMNS.length }, ...noticeParts(note)))),
  ];
}

function problems({ report }) {
  return [...(report?.descriptionError ? [`Cannot apply the description: ${report.descriptionError}`] : []), ...(report?.problems ?? [])];
}

function notes({ findings, report }) {
  return [...(findings ?? []), ...(report?.notes ?? [])];
}

function labels(member) {
  return Object.entries(member.labels).map(([name, value]) => `${name}=${value}`).join(' ');
}

/** Returns the seconds since the last contact, by the node's clock. */
function silence(member, fleet) {
  return member.lastContact ? Math.max(0, (Date.parse(fleet.time) - Date.parse(member.lastContact)) / 1000) : Infinity;
}

function description(number, member, fleet) {
  return number < fleet.description ? element('span', { class: 'behind' }, `${number} of ${fleet.description}`) : String(number);
}

function text(value) {
  return clip(String(value));
}
