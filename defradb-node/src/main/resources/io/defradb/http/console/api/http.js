// Sends requests to the node's HTTP API, with the token entered in this browser tab.

import { objectText, parse } from './json.js';

const GATEWAY_ERRORS = [502, 503, 504];

export const token = {
  read: () => sessionStorage.getItem('token') ?? '',
  write: (text) => sessionStorage.setItem('token', text),
};

/**
 * Sends a request and returns the response. If the status is not OK, it throws an error with the node's message and `status`.
 * Besides those of fetch, the options are `transaction`, and `base` for routes outside the API.
 */
export async function send(path, { base = '/api/v0', transaction, ...options } = {}) {
  const headers = {
    ...options.headers,
    ...(token.read() && { Authorization: `Bearer ${token.read()}` }),
    ...(transaction && { 'x-defradb-tx': transaction }),
  };
  let response;
  try {
    response = await fetch(`.${base}${path}`, { ...options, headers }); // a proxy may serve the node below a path
  } catch (error) {
    throw error.name === 'AbortError' ? error : new Error(`The node does not answer: ${error.message}`);
  }
  if (!response.ok) {
    const message = rejection(await response.text()) || `The node rejected the request: ${response.status} ${response.statusText}`;
    throw Object.assign(new Error(message), { status: response.status });
  }
  return response;
}

function rejection(text) {
  if (text === 'forbidden\n') {
    return 'The node does not accept the token: it may have expired or belong to another address.';
  }
  try {
    const body = JSON.parse(text);
    return body.error ?? body.errors[0].message;
  } catch {
    return text.trim();
  }
}

/** Sends a request and returns the body as JSON. */
export async function ask(path, options) {
  const text = await (await send(path, options)).text();
  return text.trim() ? parse(text) : null;
}

/** Runs a GraphQL request and returns its data, or throws its first error. The variables are an object or its JSON text. */
export async function query(text, variables = {}, options = {}) {
  const body = objectText([['query', JSON.stringify(text)], ['variables', typeof variables === 'string' ? variables : JSON.stringify(variables)]]);
  const { data, errors } = await ask('/graphql', { ...options, method: 'POST', headers: { 'Content-Type': 'application/json' }, body });
  if (errors?.length) {
    throw new Error(errors[0].message);
  }
  return data;
}

/** A commit got no response from the node, so it may have succeeded. */
export class UnknownOutcome extends Error {}

/** Calls `work` with the ID of a new transaction, which is committed if `work` succeeds and discarded otherwise. */
export async function transact(isReadOnly, work) {
  const id = JSON.stringify((await ask(`/tx?read_only=${isReadOnly}`, { method: 'POST' })).id);
  let result;
  try {
    result = await work(id);
  } catch (error) {
    await Promise.allSettled([send(`/tx/${id}`, { method: 'DELETE' })]); // if this fails too, the transaction expires
    throw error;
  }
  try {
    await send(`/tx/${id}`, { method: 'POST' });
  } catch (error) {
    throw !error.status || GATEWAY_ERRORS.includes(error.status) ? new UnknownOutcome(error.message) : error;
  }
  return result;
}

/** Calls `take` for each line of an endless response until `signal` aborts it. */
export async function follow(path, signal, take) {
  await readLines(await send(path, { signal }), (line) => take(parse(line)));
  throw new Error('The node closed the stream. Reload the page.');
}

/** Calls `take` for each non-empty line as it arrives. */
export async function readLines(response, take) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { value, done } = await reader.read();
    if (done) {
      return;
    }
    const lines = (rest + value).split('\n');
    rest = lines.pop();
    lines.filter((line) => line).forEach((line) => take(line));
  }
}
