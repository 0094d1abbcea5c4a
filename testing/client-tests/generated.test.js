// Generates clients from the node's OpenAPI document and GraphQL schema, and uses them with a login.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { copyFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { buildClientSchema, getIntrospectionQuery, graphql } from 'graphql';
import { Node, PROGRAM } from './node.js';

const here = fileURLToPath(new URL('.', import.meta.url));
const work = join(here, 'target');
const python = join(homedir(), '.cache/defradb/openapi-client/bin');
const node = new Node();
let key;

async function run(program, ...args) {
  const env = { ...process.env, PATH: `${python}:${join(here, 'node_modules/.bin')}:${process.env.PATH}` };
  return (await promisify(execFile)(program, args, { cwd: work, env })).stdout;
}

const send = (path, body) =>
  fetch(`http://${node.host}${path}`, { method: body ? 'POST' : 'GET', body, headers: { Authorization: `Bearer ${key}` } });
const query = async (text, variables) => (await send('/api/v0/graphql', JSON.stringify({ query: text, variables }))).json();

async function use(type, ...command) {
  const seen = JSON.parse(await run(...command, `http://${node.host}/api/v0`, key));
  assert.deepEqual(seen, { type, before: [], after: ['a', 'b', 'c'], byId: ['c', 'a', 'b'] });
}

before(async () => {
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work);
  const admin = join(work, 'admin.json');
  writeFileSync(admin, await run(PROGRAM, 'identity', 'new'), { mode: 0o600 });
  await node.start('--require-auth', '--node-acp-enable', 'true', '--identity', admin);
  const client = (...args) => run(PROGRAM, 'client', '--url', node.host, '--identity', admin, ...args);
  ({ key } = JSON.parse(await client('api-key', 'create', 'app')));
  await client('acp', 'node', 'relationship', 'add', '--relation', 'admin', '--actor', 'did:apikey:app');
  writeFileSync(join(work, 'openapi.json'), await (await send('/openapi.json')).text());
});

after(() => node.close());

test('a generated Python client adds a type, and creates and lists in a transaction', async () => {
  await run('openapi-python-client', 'generate', '--path', 'openapi.json', '--meta', 'none');
  copyFileSync(join(here, 'generated/use.py'), join(work, 'use.py'));
  await use('Python', 'python', 'use.py');
});

test('a generated TypeScript client does the same, and passes the type check', async () => {
  await run('openapi-typescript', 'openapi.json', '--output', 'api.d.ts');
  copyFileSync(join(here, 'generated/use.mts'), join(work, 'use.mts'));
  await run('tsc', '--strict', '--skipLibCheck', '--module', 'nodenext', '--target', 'es2022', 'use.mts');
  await use('TypeScript', 'node', 'use.mjs');
});

test('every aggregate has a value of its declared type', async () => {
  await send('/api/v0/schema', 'type Shop { id: Int @key sales: [Sale] } type Sale { shop: Shop at: DateTime price: String @decimal n: Int }');
  await query('mutation { create_Shop(input: {id: 1}) { id } create_Sale(input: {shop: 1, at: "2026-01-31T00:00:00Z", price: "0.10", n: 2}) { n } }');
  const aggregates = (list) => ['min', 'max', 'sum', 'avg'].flatMap((name) =>
    ['n', 'price', ...(name.startsWith('m') ? ['at'] : [])].map((field) => `${name}_${field}: _${name}(${list}: {field: ${field}})`)).join(' ');
  const source = `{ ${aggregates('Sale')} Shop { ${aggregates('sales')} } Sale(groupBy: [n]) { ${aggregates('_group')} } }`;
  const { data } = await query(source);
  const schema = buildClientSchema((await query(getIntrospectionQuery())).data);

  // graphql-js serializes each value by its declared type, and reports or changes one that does not fit.
  const checked = await graphql({ schema, source, rootValue: data, fieldResolver: (row, _, __, { path }) => row[path.key] });

  assert.equal(data.max_at, '2026-01-31T00:00:00Z');
  assert.deepEqual(JSON.parse(JSON.stringify(checked)), { data });
});

test('a create returns the order of its input on request, and its IDs fit a query', async () => {
  await send('/api/v0/schema', 'type Note { n: Int }');
  const input = [5, 4, 3, 2, 1, 0].map((n) => ({ n }));

  const { data } = await query('mutation($input: [NoteMutationInputArg!]) { create_Note(input: $input, inputOrder: true) { _docID n } }', { input });

  assert.deepEqual(data.create_Note.map(({ n }) => ({ n })), input);
  assert.deepEqual(await query('query($id: ID!) { Note(docID: $id) { n } }', { id: data.create_Note[1]._docID }), { data: { Note: [{ n: 4 }] } });
});
