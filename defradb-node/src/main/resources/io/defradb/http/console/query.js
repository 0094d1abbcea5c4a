// Shows GraphiQL, which sends its requests to this node.

import { parse, readLines, send } from './api.js';
import { element } from './dom.js';

export const title = 'Query';

const WELCOME = `# Queries and mutations of this node. The collections are in the documentation
# at the left; Ctrl-Space completes, Ctrl-Enter runs.
`;

export async function show(page, argument, signal) {
  const host = element('div', { class: 'graphiql-host' });
  page.append(host);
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
  root.render(React.createElement(GraphiQL, { fetcher, defaultQuery: WELCOME, isHeadersEditorEnabled: false }));
  signal.addEventListener('abort', () => root.unmount());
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
