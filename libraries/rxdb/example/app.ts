import { replication, tasks } from "./database.js";
import { find, onSubmit, showProblems, showTasks } from "./view.js";

showTasks(tasks);
showProblems(replication, tasks);

replication.status$.subscribe(({ state, pending, error }) => {
  find("#status").dataset.state = state;
  find("#status").textContent = pending > 0 ? `${state}, ${pending} unsent` : state;
  find("#error").textContent = error ?? "";
  find("#login").hidden = state !== "failed";
});

onSubmit("#login", (token) => {
  localStorage.setItem("token", token);
  return replication.sync().catch(() => {}); // the status shows the error
});

await navigator.serviceWorker.register("worker.js");
