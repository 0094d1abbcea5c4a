import { useState } from "react";
import { NODE_URL } from "./settings.js";

export interface Session {
  user: string;
  token: string;
}

export function storedSession(): Session | undefined {
  return JSON.parse(localStorage.getItem("session") ?? "null") ?? undefined;
}

export function setSession(session: Session | null): void {
  localStorage.setItem("session", JSON.stringify(session));
  location.reload();
}

/** Asks the node whose token it is. The database of that user keeps the unsent edits. */
export function Login() {
  const [error, setError] = useState("");
  const logIn = async (form: FormData) => {
    const token = `${form.get("token")}`.trim();
    const headers: Record<string, string> = token ? { Authorization: `Bearer ${token}` } : {};
    const response = await fetch(`${NODE_URL}/api/v0/node/caller`, { headers }).catch(() => {});
    if (response?.ok) {
      setSession({ user: (await response.json()).principal, token });
    } else {
      setError(response ? "The node does not accept this token." : "The node is unreachable.");
    }
  };
  return (
    <>
      <form id="login" action={logIn}>
        <input
          name="token"
          type="password"
          aria-label="Token"
          placeholder="API key or token, if the node needs one"
        />
        <button type="submit">Log in</button>
      </form>
      {error && <p role="alert">{error}</p>}
    </>
  );
}
