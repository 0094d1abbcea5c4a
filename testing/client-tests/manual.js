import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const FOLDER = new URL('target/', import.meta.url);

export const PAGE = readFileSync(new URL('../../docs/reference/graphql-clients.md', import.meta.url), 'utf8');

/** Writes each example of the page to the file that its first line names, for a node at `host`. */
export function writeExamples(host) {
  mkdirSync(FOLDER, { recursive: true });
  return [...PAGE.matchAll(/^```js\n\/\/ (\S+)\n(.*?)^```$/gms)].map(([, name, code]) => {
    writeFileSync(new URL(name, FOLDER), code.replaceAll('127.0.0.1:9181', host));
    return name;
  });
}

export const importExample = (name) => import(new URL(name, FOLDER));

/** Runs an example as a program, and collects what it prints. */
export function runExample(name) {
  const program = spawn(process.execPath, [fileURLToPath(new URL(name, FOLDER))], {
    env: { ...process.env, DEFRA_TOKEN: undefined, FORCE_COLOR: '0' },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  program.stdout.on('data', (text) => { output += text; });
  return { name, lines: () => output.split('\n').slice(0, -1), stop: () => program.kill() };
}
