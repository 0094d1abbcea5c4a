import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

export const PROGRAM = process.env.DEFRADB_PROGRAM
  ?? fileURLToPath(new URL('../../defradb-node/target/defradb/bin/defradb', import.meta.url));

/** Waits until a condition holds; `state` describes the situation if it never does. */
export async function until(condition, state = () => '') {
  for (const end = Date.now() + 180_000; !(await condition()); await pause(50)) {
    if (Date.now() > end) throw new Error(`timeout: ${condition}\n${state()}`);
  }
}

/** A node in a process of its own, which keeps its port and store across restarts. */
export class Node {
  #root = mkdtempSync(join(tmpdir(), 'defradb-clients-'));
  #process;

  async start(...more) {
    this.host ??= `127.0.0.1:${await freePort()}`;
    this.url = `http://${this.host}/api/v0/graphql`;
    const flags = ['--no-keyring', '--no-p2p', '--rootdir', this.#root, '--url', this.host];
    const started = spawn(PROGRAM, ['start', ...flags, ...more], { stdio: ['ignore', 'ignore', 'pipe'] });
    this.#process = started;
    let log = '';
    started.stderr.on('data', (text) => { log = (log + text).slice(-4000); });
    await once(started, 'spawn');
    await until(() => {
      if (started.exitCode !== null) throw new Error(`the node has exited:\n${log}`);
      return fetch(`http://${this.host}/health-check`).then(({ ok }) => ok, () => false);
    }, () => log);
  }

  async post(path, body) {
    const response = await fetch(`http://${this.host}/api/v0${path}`, { method: 'POST', body });
    const text = await response.text();
    if (!response.ok || text.startsWith('{"errors"')) throw new Error(text);
    return JSON.parse(text);
  }

  graphql(query) {
    return this.post('/graphql', JSON.stringify({ query }));
  }

  async kill() {
    if (this.#process?.kill('SIGKILL')) await once(this.#process, 'exit');
  }

  async close() {
    await this.kill();
    rmSync(this.#root, { recursive: true });
  }
}

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
}
