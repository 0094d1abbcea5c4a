import type { Problem, Status } from "defradb-rxdb";
import { useMemo, useState } from "react";
import type { RxDocument } from "rxdb";
import type { Observable } from "rxjs";
import { NORMAL_PRIORITY, type Task, type Tasks } from "./database.js";
import { useLatest, useSync } from "./hooks.js";
import { Login, type Session, setSession } from "./login.js";
import { Notice, Row } from "./rows.js";
import { HAS_PRIORITIES } from "./settings.js";

export function Page({ tasks, session }: { tasks: Tasks; session: Session }) {
  const [fault, setFault] = useState<Error>();
  const [deleted, setDeleted] = useState<Task>();
  const sync = useSync(tasks, session.token, setFault);
  const status = useLatest(sync?.status$ as Observable<Status> | undefined);
  const problems = useLatest(sync?.problems$ as Observable<Problem[]> | undefined);
  const all = useLatest(useMemo(() => tasks.find({ sort: [{ id: "asc" }] }).$, [tasks]));

  const add = async (form: FormData) => {
    const task = { id: `${Date.now()}-${crypto.randomUUID()}`, title: `${form.get("title")}` };
    await tasks
      .insert(HAS_PRIORITIES ? { ...task, priority: NORMAL_PRIORITY } : task)
      .catch(setFault);
  };
  const remove = async (task: RxDocument<Task>) => {
    setDeleted(task.toMutableJSON());
    await task.incrementalRemove();
  };
  const undo = (task: Task) => tasks.insert(task).then(() => setDeleted(undefined), setFault);
  const logOut = async () => {
    if (status?.pending === 0 || confirm("Discard the changes that were not sent?")) {
      await tasks.database.remove();
      setSession(null);
    }
  };

  return (
    <>
      <header>
        <h1>Tasks</h1>
        <p id="status" role="status" data-state={status?.state}>
          {status?.pending ? `${status.state}, ${status.pending} unsent` : status?.state}
        </p>
        <button id="logout" type="button" onClick={logOut}>
          Log out
        </button>
      </header>
      <p id="error">{status?.error ?? fault?.message}</p>
      {status?.error?.includes("token") && <Login />}
      <ul id="problems" aria-label="Problems">
        {problems?.map((it) => (
          <Notice
            key={it.id}
            problem={it}
            tasks={tasks}
            dismiss={() => sync?.dismiss(it as never)}
          />
        ))}
      </ul>
      <form id="add" action={add}>
        <input
          name="title"
          aria-label="New task"
          placeholder="New task"
          autoComplete="off"
          required
        />
        <button type="submit">Add</button>
        {deleted && (
          <button id="undo" type="button" onClick={() => undo(deleted)}>
            Undo
          </button>
        )}
      </form>
      <ul id="tasks" aria-label="Tasks">
        {all?.map((task) => (
          <Row key={task.id} task={task} remove={() => remove(task)} />
        ))}
      </ul>
    </>
  );
}
