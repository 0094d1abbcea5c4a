import { serveExample } from "./server.js";

const { url } = await serveExample(process.argv[2] ?? "http://127.0.0.1:9181", 5173);
console.log(`Open ${url}`);
