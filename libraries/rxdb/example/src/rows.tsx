import type { Problem } from "defradb-rxdb";
import type { RxDocument } from "rxdb";
import type { Task, Tasks } from "./database.js";
import { HAS_PRIORITIES } from "./settings.js";

export function Row({ task, remove }: { task: RxDocument<Task>; remove(): void }) {
  const vote = () => task.incrementalModify((it) => ({ ...it, votes: (it.votes ?? 0) + 1 }));
  return (
    <li>
      <input
        className="done"
        type="checkbox"
        aria-label="Done"
        checked={task.done ?? false}
        onChange={({ target }) => task.incrementalPatch({ done: target.checked })}
      />
      <input
        className="title"
        aria-label="Title"
        key={task.title}
        defaultValue={task.title}
        onBlur={({ target }) =>
          target.value !== task.title && task.incrementalPatch({ title: target.value })
        }
      />
      {HAS_PRIORITIES && (
        <select
          className="priority"
          aria-label="Priority"
          value={task.priority}
          onChange={({ target }) => task.incrementalPatch({ priority: Number(target.value) })}
        >
          <option value={1}>high</option>
          <option value={2}>normal</option>
          <option value={3}>low</option>
        </select>
      )}
      <button className="vote" type="button" title="Vote" onClick={vote}>
        ▲ {task.votes ?? 0}
      </button>
      <button className="delete" type="button" onClick={remove}>
        Delete
      </button>
    </li>
  );
}

export function Notice({
  problem,
  tasks,
  dismiss,
}: {
  problem: Problem;
  tasks: Tasks;
  dismiss(): unknown;
}) {
  const { kind, key, fields, mine, theirs, message } = problem;
  const canKeep = kind === "conflict" && theirs !== null;
  const quote = (value: unknown) => JSON.stringify(value ?? null);
  const describe = (it: string) =>
    `Your ${it} ${quote(mine?.[it])} conflicts with ${quote(theirs?.[it])}.`;
  const keep = async () => {
    const task = await tasks.findOne(key).exec();
    await task?.incrementalPatch(
      Object.fromEntries(fields.filter((it) => it !== "votes").map((it) => [it, mine?.[it]])),
    );
    await dismiss();
  };
  return (
    <li>
      <span className="text">
        {canKeep ? fields.map(describe).join(" ") : `${quote(mine?.title ?? key)}: ${message}`}
      </span>
      {canKeep && (
        <button className="mine" type="button" onClick={keep}>
          Keep mine
        </button>
      )}
      <button type="button" onClick={dismiss}>
        Dismiss
      </button>
    </li>
  );
}
