// Shows GraphiQL, which sends its requests to this node.

import { readLines, send } from '../api/http.js';
import { parse } from '../api/json.js';
import { element } from '../ui/dom.js';
import { heading } from '../ui/layout.js';
import { loadLibraries } from '../ui/libraries.js';

const SAMPLE_FIELDS = 6;
const WELCOME = `# Ctrl-Space completes a name.
# Ctrl-Enter runs the request.
# Escape leaves the editor.
`;

export async function show(page, { collections, caller, signal }) {
  await loadLibraries('graphiql.css', 'react.js', 'react-dom.js', 'graphiql.js');
  signal.throwIfAborted();
  const host = element('div', { class: 'graphiql-host' });
  page.classList.add('whole');
  page.append(element('div', { class: 'unseen' }, heading('Query')), host);
  const root = ReactDOM.createRoot(host);
  const fetcher = async (request) => {
    if (isRounded(request.variables)) {
      return failed(new Error('Variables with integers beyond 53 bits are rounded: write the integer into the request.'));
    }
    const ending = new AbortController();
    signal.addEventListener('abort', () => ending.abort());
    try {
      const answer = await send('/graphql', {
        method: 'POST',
        headers: { 'Content-Type': 'application/json' },
        body: JSON.stringify(request),
        signal: ending.signal,
      });
      return answer.headers.get('Content-Type') === 'text/event-stream' ? events(answer, ending) : parse(await answer.text());
    } catch (error) {
      return failed(error);
    }
  };
  root.render(React.createElement(GraphiQL, { fetcher, defaultQuery: WELCOME + sample(collections.find(({ name }) => caller?.read.includes(name))), isHeadersEditorEnabled: false }));
  signal.addEventListener('abort', () => root.unmount());
  makeAccessible(host, signal);
}

/** Returns a query for some documents of a collection. */
function sample(collection) {
  const names = collection?.fields.filter(({ relation }) => !relation).slice(0, SAMPLE_FIELDS).map(({ name }) => name) ?? [];
  return names.length ? `\n{\n  ${collection.name}(limit: 10) {\n    ${names.join('\n    ')}\n  }\n}\n` : '';
}

/** GraphiQL's editors have no labels, and take the Tab key for themselves. Escape leaves them, unless it closes the completions. */
function makeAccessible(host, signal) {
  const observer = new MutationObserver(() => {
    for (const input of host.querySelectorAll('.CodeMirror textarea:not([aria-label])')) {
      input.ariaLabel = input.closest('[aria-label]')?.ariaLabel ?? 'Editor';
      input.closest('.CodeMirror').querySelector('.CodeMirror-scroll').tabIndex = 0;
    }
  });
  observer.observe(host, { childList: true, subtree: true });
  signal.addEventListener('abort', () => observer.disconnect());
  const leave = (event) => {
    const editor = event.target.closest('.CodeMirror');
    if (event.key === 'Escape' && editor && !document.querySelector('.CodeMirror-hints, .CodeMirror-dialog')) {
      event.stopPropagation(); // the editor would take the focus back
      host.querySelector(editor.closest('.graphiql-query-editor') ? '.graphiql-execute-button' : '.graphiql-sidebar button').focus();
    }
  };
  host.addEventListener('keydown', leave, { capture: true });
}

/** Returns whether GraphiQL has rounded an integer when it parsed the variables. Numbers beyond 64 bits are always floats. */
function isRounded(value) {
  if (typeof value === 'object' && value !== null) {
    return Object.values(value).some(isRounded);
  }
  return Number.isInteger(value) && !Number.isSafeInteger(value) && Math.abs(value) <= 2 ** 63;
}

/** Returns an error in the node's format. If it were thrown, GraphiQL would also show the stack trace. */
function failed(error) {
  return { errors: [{ message: error.message }] };
}

/** Returns the events of a subscription as the observable that GraphiQL expects. */
function events(answer, ending) {
  return {
    subscribe({ next, complete }) {
      readLines(answer, (line) => line.startsWith('data: ') && next(parse(line.slice('data: '.length))))
        .catch((error) => ending.signal.aborted || next(failed(error)))
        .then(complete);
      return { unsubscribe: () => ending.abort() };
    },
  };
}
