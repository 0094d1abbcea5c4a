import type { RxJsonSchema } from "rxdb";

export interface Task {
  id: string;
  title?: string;
  done?: boolean;
  votes?: number;
}

export const schema: RxJsonSchema<Task> = {
  version: 0,
  type: "object",
  primaryKey: "id",
  properties: {
    id: { type: "string", maxLength: 100 },
    title: { type: "string" },
    done: { type: "boolean" },
    votes: { type: "integer" },
  },
  required: ["id"],
};
