// Repeats work while a page is visible.

/** Calls `work` after each pause until `signal` aborts. It passes failures to `fail` and continues, so a page recovers with its node. */
export async function poll(pauseMillis, signal, work, fail) {
  for (;;) {
    await new Promise((resume) => setTimeout(resume, pauseMillis));
    if (signal.aborted) {
      return;
    }
    if (!document.hidden) {
      await work().catch((error) => signal.aborted || fail(error));
    }
  }
}
