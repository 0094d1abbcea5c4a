import { ApolloClient, HttpLink, InMemoryCache, gql } from '@apollo/client';
import { Client as Urql, fetchExchange } from '@urql/core';
import { buildClientSchema, getIntrospectionQuery, validateSchema } from 'graphql';
import { auditServer } from 'graphql-http';
import { createClient as overEvents } from 'graphql-sse';
import { createClient as overSocket } from 'graphql-ws';
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import WebSocket from 'ws';
import { PAGE, importExample, runExample, writeExamples } from './manual.js';
import { Node, until } from './node.js';

describe('GraphQL clients', { timeout: 600_000 }, () => {
  const node = new Node();
  let examples;

  before(async () => {
    await node.start();
    await node.post('/schema', `
      type Chore { text: String }
      type Note { n: Int old: String @deprecated(reason: "Use n.") }
      type Tick { n: Int }`);
    examples = writeExamples(node.host);
  });
  after(() => node.close());

  const transports = {
    'graphql-ws': () => overSocket({ url: node.url.replace('http', 'ws'), webSocketImpl: WebSocket }),
    'graphql-sse': () => overEvents({ url: node.url }),
  };

  test('the audit of graphql-http finds only the exceptions of the manual', async (t) => {
    const results = await auditServer({ url: node.url });
    const count = (level, list) => list.filter(({ name }) => name.startsWith(level)).length;
    const passed = results.filter(({ status }) => status === 'ok');
    for (const level of ['MUST', 'SHOULD', 'MAY']) {
      t.diagnostic(`${level}: ${count(level, passed)} of ${count(level, results)}`);
    }

    assert.deepEqual(results.filter(({ status }) => status !== 'ok').map(({ id }) => id).sort(), [
      '58B0', '58B1', '58B2', '58B3', // invalid extensions
      '9ABE', // no Content-Type
    ].sort());
    assert.ok(PAGE.includes(`all ${count('MUST', passed)} MUST rules`));
  });

  test('graphql-js builds a valid schema with the standard directives', async () => {
    const schema = buildClientSchema((await node.graphql(getIntrospectionQuery())).data);

    assert.deepEqual(validateSchema(schema), []);
    assert.ok(['include', 'skip', 'deprecated'].every((name) => schema.getDirective(name)));
    assert.equal(schema.getType('Note').getFields().old.deprecationReason, 'Use n.');
  });

  test('Apollo Client and urql send mutations, queries and errors over HTTP', async () => {
    const apollo = new ApolloClient({ link: new HttpLink({ uri: node.url }), cache: new InMemoryCache() });
    const urql = new Urql({ url: node.url, exchanges: [fetchExchange] });
    const query = gql`query($all: Boolean!) { Note(filter: {n: {_eq: 1}}) { n ... @include(if: $all) { old } } }`;

    await apollo.mutate({ mutation: gql`mutation { create_Note(input: {n: 1, old: "a"}) { n } }` });
    const { data } = await apollo.query({ query, variables: { all: false } });
    assert.deepEqual(data, { Note: [{ __typename: 'Note', n: 1 }] });
    await urql.mutation('mutation { update_Note(input: {old: "b"}) { n } }', {});
    assert.deepEqual((await urql.query(query, { all: true })).data, { Note: [{ n: 1, old: 'b' }] });
    await assert.rejects(apollo.query({ query: gql`{ Nope }` }), /Cannot query field "Nope"/);
    assert.match((await urql.query('{ Nope }', {})).error.message, /Cannot query field "Nope"/);
  });

  for (const [index, [name, connect]] of Object.entries(transports).entries()) {
    test(`${name} runs a mutation, and reports an invalid subscription`, async (t) => {
      const client = connect();
      t.after(() => client.dispose());
      const all = async (query) => {
        const results = [];
        for await (const result of client.iterate({ query })) results.push(result);
        return results;
      };

      assert.deepEqual(await all(`mutation { create_Note(input: {n: ${10 + index}}) { n } }`),
        [{ data: { create_Note: [{ n: 10 + index }] } }]);
      const errors = await all('subscription { Nope }').then(([result]) => result.errors, (list) => list);
      assert.match(errors[0].message, /Cannot query field "Nope"/);
    });

    test(`${name} receives creations and deletions without a wrapper`, async (t) => {
      const client = connect();
      t.after(() => client.dispose());
      const results = [];
      const add = (result) => results.push(result);
      client.subscribe({ query: 'subscription { Note { old _deleted } }' }, { next: add, error: add, complete() {} });
      let n = 1000 * (index + 1);
      await until(async () => {
        await node.graphql(`mutation { create_Note(input: {n: ${n++}, old: "${name}"}) { n } }`);
        return results.length > 0;
      });

      await node.graphql(`mutation { delete_Note(filter: {old: {_eq: "${name}"}}) { n } }`);

      await until(() => results.at(-1).data.Note[0]._deleted);
      assert.deepEqual(results[0], { data: { Note: [{ old: name, _deleted: false }] } });
      assert.deepEqual(results.at(-1), { data: { Note: [{ old: name, _deleted: true }] } });
    });

    test(`${name} resumes in the middle of a transaction from a stored cursor`, async (t) => {
      const client = (await importExample('resuming.js')).resuming(connect());
      t.after(() => client.dispose());
      const query = 'subscription { Tick { n } }';
      const heartbeats = client.iterate({ query, extensions: { after: 'now' } });
      let { cursor } = (await heartbeats.next()).value.extensions;
      await heartbeats.return();
      const written = [0, 1, 2, 3, 4].map((n) => 10 * index + n);
      await node.graphql(`mutation { create_Tick(input: [${written.map((n) => `{n: ${n}}`)}]) { n } }`);

      const received = [];
      while (received.length < written.length) {
        let stop;
        const result = await new Promise((next, error) => {
          stop = client.subscribe({ query, extensions: { after: cursor } }, { next, error, complete() {} });
        });
        stop();
        received.push(result.data.Tick[0].n);
        cursor = result.extensions.cursor;
      }
      assert.deepEqual(received, written);
    });
  }

  test('the examples of the manual print every change once, although the node is killed', async (t) => {
    const programs = examples.filter((name) => !['socket.js', 'resuming.js'].includes(name)).map(runExample);
    t.after(() => programs.forEach((program) => program.stop()));
    assert.equal(programs.length, 4);
    const printed = (line) => programs.every((program) => program.lines().includes(line));
    const state = () => programs.map((program) => `${program.name}: ${program.lines()}`).join('\n');
    const create = (text) => node.graphql(`mutation { create_Chore(input: {text: "${text}"}) { text } }`);
    let probes = 0;
    await until(async () => {
      await create(`probe${probes++}`);
      return programs.every((program) => program.lines().length > 0);
    }, state);

    const expected = [];
    for (let i = 0; i < 40; i++) {
      if (i === 20) {
        await node.kill();
        await node.start();
      }
      await create(i);
      await node.graphql(`mutation { delete_Chore(filter: {text: {_eq: "${i}"}}) { text } }`);
      expected.push(`${i} false`, `${i} true`);
    }

    await until(() => printed('39 true'), state);
    for (const program of programs) {
      assert.deepEqual(program.lines().filter((line) => !line.startsWith('probe')), expected, program.name);
    }
  });
});
