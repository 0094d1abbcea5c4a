// Keeps the application's files, so that the page can be reloaded without a network.
const FILES = ["./", "app.js", "style.css"];

const refresh = async () => (await caches.open("tasks")).addAll(FILES);

self.addEventListener("install", (event) => event.waitUntil(refresh()));

self.addEventListener("fetch", (event) => {
  const { request } = event;
  if (FILES.some((file) => new URL(file, location).href === request.url)) {
    event.respondWith(fetch(request).catch(() => caches.match(request)));
  }
  if (request.mode === "navigate") {
    event.waitUntil(refresh().catch(() => {}));
  }
});
