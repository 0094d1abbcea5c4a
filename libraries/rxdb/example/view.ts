import type { Problem } from "defradb-rxdb";
import type { PeerProblem } from "defradb-rxdb/peer";
import type { RxCollection, RxDocument } from "rxdb";
import type { Observable } from "rxjs";
import type { Task } from "./task.js";

type Shown = (Problem | PeerProblem) & Partial<Pick<Problem, "base">>;

export function find<T extends HTMLElement = HTMLInputElement>(
  selector: string,
  root: ParentNode = document,
) {
  return root.querySelector(selector) as T;
}

function copyOf(template: string): HTMLElement {
  return find("li", find<HTMLTemplateElement>(template).content).cloneNode(true) as HTMLElement;
}

export function onSubmit(form: string, action: (text: string) => Promise<unknown>): void {
  find(form).onsubmit = (event) => {
    event.preventDefault();
    const input = find(`${form} input`);
    const text = input.value;
    input.value = "";
    return action(text);
  };
}

function createRow(task: RxDocument<Task>): HTMLElement {
  const row = copyOf("#task");
  const done = find(".done", row);
  const title = find(".title", row);
  done.onchange = () => task.incrementalPatch({ done: done.checked });
  title.onchange = () => task.incrementalPatch({ title: title.value });
  find(".vote", row).onclick = () =>
    task.incrementalModify((it) => ({ ...it, votes: (it.votes ?? 0) + 1 }));
  find(".delete", row).onclick = () => task.incrementalRemove();
  return row;
}

function createProblem(problem: Shown, tasks: RxCollection<Task>, dismiss: () => unknown) {
  const { kind, fields, mine, theirs } = problem;
  const row = copyOf("#problem");
  const canKeep = kind === "conflict" && theirs !== null;
  const quote = (value: unknown) => JSON.stringify(value ?? null);
  const subject = problem.key && `${quote((mine ?? problem.base)?.title ?? problem.key)}: `;
  find(".text", row).textContent = canKeep
    ? fields
        .map((it) => `Your ${it} ${quote(mine?.[it])} conflicts with ${quote(theirs[it])}.`)
        .join(" ")
    : subject + problem.message;
  find(".mine", row).hidden = !canKeep;
  find(".mine", row).onclick = async () => {
    const task = await tasks.findOne(problem.key).exec();
    await task?.incrementalPatch(Object.fromEntries(fields.map((it) => [it, mine?.[it]])));
    await dismiss();
  };
  find(".dismiss", row).onclick = dismiss;
  return row;
}

export function showProblems<T extends Shown>(
  source: { problems$: Observable<T[]>; dismiss(problem: T): unknown },
  tasks: RxCollection<Task>,
): void {
  const rowOf = (problem: T) => createProblem(problem, tasks, () => source.dismiss(problem));
  source.problems$.subscribe((all) => find("#problems").replaceChildren(...all.map(rowOf)));
}

export function showTasks(tasks: RxCollection<Task>): void {
  onSubmit("#add", (title) => tasks.insert({ id: `${Date.now()}-${crypto.randomUUID()}`, title }));

  // Rows are kept, so that a change by another user does not interrupt typing.
  const rows = new Map<string, HTMLElement>();

  tasks.find({ sort: [{ id: "asc" }] }).$.subscribe((all) => {
    for (const [id, row] of rows) {
      if (!all.some((task) => task.id === id)) {
        row.remove();
        rows.delete(id);
      }
    }
    const list = find("#tasks");
    all.forEach((task, index) => {
      const row = rows.get(task.id) ?? createRow(task);
      if (!rows.has(task.id)) {
        rows.set(task.id, row);
        list.insertBefore(row, list.children[index] ?? null);
      }
      const title = find(".title", row);
      if (title.defaultValue !== (task.title ?? "")) {
        title.value = title.defaultValue = task.title ?? "";
      }
      const done = find(".done", row);
      if (done.defaultChecked !== (task.done ?? false)) {
        done.checked = done.defaultChecked = task.done ?? false;
      }
      find(".vote", row).textContent = `▲ ${task.votes ?? 0}`;
    });
  });
}
