// Bundles the peer with its libraries, so that an application installs none of their parts for
// Node.js and React Native. The licences of the bundled packages are written beside it.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { build } from "esbuild";

const { metafile } = await build({
  entryPoints: ["dist/peer/index.js"],
  outfile: "dist/peer.js",
  bundle: true,
  format: "esm",
  target: "es2022",
  external: ["rxdb", "rxjs"],
  metafile: true,
});

const used = Object.entries(metafile.outputs["dist/peer.js"].inputs)
  .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
  .flatMap(([file]) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? []);

const notices = [...new Set(used)].sort().map((folder) => {
  const { name, version, license } = JSON.parse(readFileSync(`${folder}/package.json`, "utf8"));
  const files = readdirSync(folder).filter((file) => /^licen[cs]e/i.test(file));
  const texts = files.map((file) => readFileSync(`${folder}/${file}`, "utf8"));
  return [`${name} ${version} (${license})`, ...texts].join("\n\n");
});

writeFileSync("dist/peer-licenses.txt", notices.join(`\n${"-".repeat(80)}\n`));
