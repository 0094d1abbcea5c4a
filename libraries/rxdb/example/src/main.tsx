import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { openTasks } from "./database.js";
import { Login, type Session, storedSession } from "./login.js";
import { Page } from "./page.js";

const session: Session | undefined = storedSession();
const tasks = session && (await openTasks(session.user));

// A login or a logout in one tab reaches the others.
addEventListener("storage", ({ key }) => key === "session" && location.reload());

createRoot(document.querySelector("main") as Element).render(
  <StrictMode>
    {session && tasks ? <Page tasks={tasks} session={session} /> : <Login />}
  </StrictMode>,
);

void navigator.serviceWorker?.register("worker.js");
