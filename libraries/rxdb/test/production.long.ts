// Runs the example from the packed package behind nginx, as the manual deploys it.
import assert from "node:assert/strict";
import { type ChildProcess, execSync, spawn } from "node:child_process";
import { chmodSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { after, before, describe, it, type TestContext } from "node:test";
import { launch, type Page } from "puppeteer-core";
import { onPath } from "./chromium.js";
import { eventually, freePort, TestNode } from "./node.js";

const node = new TestNode(
  "--peers-on-api --no-mdns --p2paddr /ip4/127.0.0.1/tcp/0 --trusted-proxies 127.0.0.1",
);

let folder = "";
let site = "";
let nginx: ChildProcess | undefined;

function run(command: string, cwd: string, settings: Record<string, string> = {}): void {
  // The settings of the surrounding npm would name this package as the project.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^npm_(config_(local_)?prefix|package|lifecycle)/.test(name),
  );
  execSync(command, { cwd, env: { ...Object.fromEntries(inherited), ...settings }, stdio: "pipe" });
}

async function deploy(): Promise<void> {
  folder = mkdtempSync(`${tmpdir()}/defradb-site-`);
  chmodSync(folder, 0o755);
  const port = await freePort();
  site = `https://127.0.0.1:${port}`;
  await node.open();
  await node.call("POST", "p2p/admissions/close");
  await node.call("POST", "schema", readFileSync("example/schema.graphql", "utf8"));
  const { ID } = await node.call("GET", "p2p/info");

  cpSync("example", `${folder}/app`, { recursive: true });
  run(`npm pack --ignore-scripts --pack-destination ${folder}`, ".");
  run(`npm install ${folder}/defradb-rxdb-*.tgz`, `${folder}/app`);
  const modes = {
    client: {},
    peer: { VITE_PEER: `/ip4/127.0.0.1/tcp/${port}/tls/ws/http-path/defra%2F/p2p/${ID}` },
  };
  for (const [mode, settings] of Object.entries(modes)) {
    for (const version of ["1", "2"]) {
      run(`npm run build -- --outDir ../www/${mode}${version}`, `${folder}/app`, {
        ...settings,
        VITE_VERSION: version,
      });
    }
  }

  run(
    "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout site.key -out site.crt",
    folder,
  );
  const server = readFileSync("../../config/nginx.conf", "utf8")
    .replace("listen 443", `listen 127.0.0.1:${port}`)
    .replaceAll("/etc/nginx/tls", folder)
    .replace("/var/www/app", `${folder}/www`)
    .replace("9181", `${node.port}`);
  const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
    (it) => `${it}_temp_path ${folder}/${it};`,
  );
  writeFileSync(
    `${folder}/nginx.conf`,
    `daemon off; pid nginx.pid; events {} http { include /etc/nginx/mime.types; access_log off; ${paths.join(" ")}\n${server} }`,
  );
  nginx = spawn(onPath("nginx"), ["-p", folder, "-c", "nginx.conf", "-e", "error.log"]);
  await eventually(() => readFileSync(`${folder}/nginx.pid`));
}

async function newBrowser(t: TestContext, program: string) {
  const isFirefox = program === "firefox";
  const browser = await launch({
    browser: isFirefox ? "firefox" : "chrome",
    executablePath: isFirefox ? onPath("firefox-esr", "firefox") : onPath(program),
    acceptInsecureCerts: true,
    timeout: 90_000,
    args: isFirefox ? [] : ["--no-sandbox", "--ignore-certificate-errors"],
  });
  t.after(() => browser.close());
  return async (path: string) => {
    const page = await browser.newPage();
    page.setDefaultTimeout(90_000);
    await page.setViewport({ width: 720, height: 400 });
    await page.goto(`${site}/${path}`);
    return page;
  };
}

function expectShown(page: Page, selector: string, expected: string[]) {
  const read = () =>
    page.$$eval(selector, (all) =>
      all.map((it) => (it as HTMLInputElement).value || it.textContent),
    );
  return eventually(async () => assert.deepEqual(await read(), expected));
}

async function click(page: Page, selector: string): Promise<void> {
  await page.bringToFront();
  await page.locator(selector).click();
}

async function submit(page: Page, form: string, text: string): Promise<void> {
  await page.bringToFront();
  await page.locator(`${form} input`).fill(text);
  await click(page, `${form} button`);
}

function expectStored(expected: object[]) {
  return eventually(async () =>
    assert.deepEqual(await node.query("{ Task(order: {id: ASC}) { title priority } }"), expected),
  );
}

export default function productionTests(): void {
  describe("behind nginx", () => {
    before(deploy);
    after(async () => {
      nginx?.kill();
      await node.close();
      rmSync(folder, { recursive: true, force: true });
    });

    for (const program of ["chromium", "firefox"]) {
      for (const mode of ["client", "peer"]) {
        it(`runs the example as a ${mode} in ${program}`, async (t) => {
          await node.query("mutation { delete_Task { id } }");
          const open = await newBrowser(t, program);
          const first = await open(`${mode}1/`);
          await submit(first, "#login", await node.apiKey(`${program}-${mode}`));
          if (mode === "peer") {
            const peer = await eventually(
              async () =>
                /admission set (\w+) Task/.exec(
                  await first.$eval("#error", (it) => `${it.textContent}`),
                )?.[1] ?? assert.fail("no remedy"),
            );
            await node.call("POST", "p2p/admissions", { peer, collections: ["Task"] });
          }
          await expectShown(first, "#status", ["live"]);

          await submit(first, "#add", "Buy <b>tea</b>");
          await expectStored([{ title: "Buy <b>tea</b>", priority: null }]);
          await click(first, ".delete");
          await expectStored([]);
          await click(first, "#undo");
          await expectStored([{ title: "Buy <b>tea</b>", priority: null }]);

          const second = await open(`${mode}2/`);
          await expectShown(first, "#status", ["failed"]);
          await expectShown(second, "#status", ["live"]);
          await node.query(
            'mutation { create_Task(input: {id: "z", title: "Fix the roof"}) { id } }',
          );
          await expectShown(second, ".priority", ["2", "2"]);
          await second.select(".priority", "1");
          await expectStored([
            { title: "Buy <b>tea</b>", priority: 1 },
            { title: "Fix the roof", priority: null },
          ]);
          await expectShown(second, "#status, #problems li", ["live"]);
          await second.screenshot({ path: `target/example-${mode}-${program}.png` });

          await click(second, "#logout");
          for (const page of [first, second]) {
            await expectShown(page, "#login button", ["Log in"]);
          }
        });
      }

      it(`serves the console and GraphQL clients in ${program}`, async (t) => {
        const page = await (await newBrowser(t, program))("client1/");
        const key = await node.apiKey(`${program}-console`);
        const headers = {
          Authorization: `Bearer ${key}`,
          "Content-Type": "application/json",
          traceparent: "00",
        };
        const body = JSON.stringify({
          query: "{ __typename }",
          variables: { large: "x".repeat(2e6) },
        });
        const status = await page.evaluate(
          async (init) => (await fetch("/defra/api/v0/graphql", init)).status,
          { method: "POST", headers, body },
        );

        await page.authenticate({ username: "", password: key });
        await page.goto(`${site}/defra/`);

        assert.equal(status, 200);
        await expectShown(page, ".sizes b", ["Task"]);
      });
    }
  });
}
