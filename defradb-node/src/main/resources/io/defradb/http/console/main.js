// Shows the page that the address names. Each page is a module with show(page, context).
// The context has the address's `path` and `parameters`, the `caller`, the `collections`, and a `signal` that aborts when the page is left.

import { loadCollections } from './api/catalog.js';
import { ask } from './api/http.js';
import * as editor from './documents/editor.js';
import * as list from './documents/list.js';
import * as history from './history/page.js';
import * as collections from './pages/collections.js';
import * as feed from './pages/feed.js';
import * as fleet from './pages/fleet.js';
import * as logins from './pages/logins.js';
import * as overview from './pages/overview.js';
import * as peers from './pages/peers.js';
import * as query from './pages/query.js';
import * as structure from './pages/structure.js';
import { listenToKeys } from './shell/keys.js';
import { drawSidebar } from './shell/sidebar.js';
import { onNavigation } from './ui/address.js';
import { element } from './ui/dom.js';
import { clearFault, showFault } from './ui/messages.js';

/** The pages by the first segment of the path, and then by the number of further segments. */
const PAGES = new Map(Object.entries({
  overview: [overview],
  query: [query],
  collections: [collections, structure],
  documents: [collections, list, editor],
  history: [collections, history],
  peers: [peers],
  fleet: [fleet],
  feed: [feed],
  logins: [logins],
}));

let leaving = null;

async function show({ path: [name, ...path], parameters }) {
  const isFirst = !leaving;
  leaving?.abort();
  leaving = new AbortController();
  const { signal } = leaving;
  const section = PAGES.has(name) ? name : 'overview';
  const chosen = PAGES.get(section)[path.length] ?? PAGES.get(section)[0];
  const context = { section, path, parameters, signal, caller: null, collections: [] };
  clearFault();
  // Creates a new element, so that late responses for the previous page are not visible.
  const page = element('main', { tabindex: -1 });
  document.querySelector('main').replaceWith(page);
  if (!isFirst) {
    page.focus();
  }
  const report = (error) => signal.aborted || showFault(error);
  try {
    [context.caller, context.collections] = await Promise.all([ask('/node/caller', { signal }), loadCollections(signal)]);
  } catch (error) {
    report(error);
  }
  if (!signal.aborted) {
    drawSidebar(context);
    if (context.caller || chosen === query) {
      await chosen.show(page, context).catch(report);
    }
  }
}

if (JSON.rawJSON) {
  addEventListener('unhandledrejection', (event) => showFault(event.reason));
  listenToKeys();
  onNavigation(show);
} else {
  showFault(new Error('This browser would round large numbers. The console needs a newer version that has JSON.rawJSON.'));
}
