// Draws a document's commits as a graph: one column for each field, newest commits at the top, lines to their parents.

import { query } from '../api/http.js';
import { drawing, element, scroller } from '../ui/dom.js';
import { shorten } from '../ui/format.js';
import { note } from '../ui/layout.js';

const LANE = 130;
const STEP = 64;
const TOP = 46;
const SHOWN_MAX = 2000;

export async function showGraph(page, docID, signal) {
  const { _commits: commits } = await query(
    `query ($docID: ID) {
      _commits(docID: $docID, order: {height: DESC}, limit: ${SHOWN_MAX + 1}) {
        cid height fieldName schemaVersionId signature { type identity } links { cid name }
      }
    }`,
    { docID },
    { signal },
  );
  const detail = element('section', { class: 'card', 'aria-live': 'polite' }, element('p', { class: 'faint' }, 'Choose a commit.'));
  const shown = commits.slice(0, SHOWN_MAX);
  if (shown.length < commits.length) {
    page.append(note(`These are the ${SHOWN_MAX} highest commits; there are more.`));
  }
  const drawn = scroller('Commits', graph(shown, (commit) => detail.replaceChildren(...describe(commit))));
  page.append(element('div', { class: 'split' }, element('section', { class: 'card' }, drawn), detail));
}

function graph(commits, choose) {
  const lanes = [...new Set(commits.map((commit) => commit.fieldName))].sort((a, b) => (a === '_C' ? -1 : b === '_C' ? 1 : a < b ? -1 : 1));
  const top = commits[0].height;
  const depth = top - commits[commits.length - 1].height + 1;
  const taken = new Map();
  const places = new Map();
  for (const commit of commits) {
    const cell = `${commit.fieldName}/${commit.height}`;
    const beside = taken.get(cell) ?? 0;
    taken.set(cell, beside + 1);
    places.set(commit.cid, { x: 60 + lanes.indexOf(commit.fieldName) * LANE + beside * 26, y: TOP + (top - commit.height) * STEP });
  }
  const width = 80 + lanes.length * LANE + Math.max(...taken.values()) * 26;
  const svg = drawing('svg', { class: 'dag', width, height: TOP + depth * STEP });
  lanes.forEach((lane, index) => svg.append(drawing('text', { class: 'lane', x: 40 + index * LANE, y: 18 }, lane === '_C' ? 'document' : lane)));
  for (const commit of commits) {
    for (const link of commit.links) {
      const [from, to] = [places.get(commit.cid), places.get(link.cid)];
      if (to) {
        const bend = from.x === to.x ? from.x : (from.x + to.x) / 2;
        svg.append(drawing('path', { class: link.name === '_head' ? 'edge head' : 'edge', d: `M${from.x},${from.y} Q${bend},${from.y} ${to.x},${to.y}` }));
      }
    }
  }
  for (const commit of commits) {
    const { x, y } = places.get(commit.cid);
    const pick = () => {
      svg.querySelector('.chosen')?.classList.remove('chosen');
      mark.classList.add('chosen');
      choose(commit);
    };
    const mark = drawing(
      'g',
      {
        class: commit.fieldName === '_C' ? 'commit composite' : 'commit',
        'data-cid': commit.cid,
        role: 'button',
        'aria-label': `${commit.fieldName === '_C' ? 'Document' : commit.fieldName} at height ${commit.height}`,
        tabindex: 0,
        onclick: pick,
        onkeydown: (event) => event.key === 'Enter' && pick(),
      },
      drawing('title', {}, commit.cid),
      drawing('circle', { cx: x, cy: y, r: 9 }),
      drawing('text', { x: x + 11, y: y - 8 }, `${commit.height}`),
    );
    svg.append(mark);
  }
  return svg;
}

function describe(commit) {
  const row = (name, value) => element('p', {}, element('span', { class: 'faint' }, `${name} `), element('code', {}, value));
  return [
    element('h2', {}, commit.fieldName === '_C' ? 'Document' : `Field ${commit.fieldName}`),
    row('height', String(commit.height)),
    row('CID', commit.cid),
    row('version', shorten(commit.schemaVersionId)),
    commit.signature ? row(`signed (${commit.signature.type})`, atob(commit.signature.identity)) : element('p', { class: 'faint' }, 'not signed'),
    ...commit.links.map((link) => row(link.name === '_head' ? 'follows' : `field ${link.name ?? ''}`, link.cid)),
  ];
}
