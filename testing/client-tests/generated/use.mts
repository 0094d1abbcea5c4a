// Uses the types that openapi-typescript has generated. Arguments: the API's URL, and a key.
import createClient from 'openapi-fetch';
import type { paths } from './api.js';

declare const process: { argv: string[] };
const [baseUrl, key] = process.argv.slice(2);
const client = createClient<paths>({ baseUrl, headers: { Authorization: `Bearer ${key}` } });
const name = 'TypeScript';

async function names() {
  const { data } = await client.POST('/graphql', { body: { query: '{ TypeScript(order: {name: ASC}) { name } }' } });
  return (data!.data![name] as { name: string }[]).map((row) => row.name);
}

const types = await client.POST('/schema', { body: 'type TypeScript { name: String }', bodySerializer: (sdl) => sdl });
const id = (await client.POST('/tx')).data!.id!;
const created = await client.POST('/collections/{name}', {
  params: { path: { name }, query: { returnIDs: true }, header: { 'x-defradb-tx': String(id) } },
  body: [{ name: 'c' }, { name: 'a' }, { name: 'b' }],
});
const before = await names();
await client.POST('/tx/{id}', { params: { path: { id } } });
const byId = [];
for (const docID of created.data!.DocIDs!) {
  const { data } = await client.GET('/collections/{name}/{docID}', { params: { path: { name, docID } } });
  byId.push((data as Record<string, unknown>).name);
}
console.log(JSON.stringify({ type: types.data![0].Name, before, after: await names(), byId }));
