// Asks for a token. It is tried at once, and kept for this tab only.
import { useEffect, useRef, useState } from "preact/hooks";
import { keepToken, learnCaller } from "../session";

export function SignIn({ why }: { why: string }) {
  const field = useRef<HTMLInputElement>(null);
  const [text, setText] = useState("");
  const [problem, setProblem] = useState(why);
  const [busy, setBusy] = useState(false);
  useEffect(() => {
    document.title = "Sign in · dockherd";
    field.current?.focus();
  }, []);

  async function signIn() {
    const given = text.trim();
    if (!given) return setProblem("Give a token first.");
    setBusy(true);
    try {
      if (await learnCaller(given)) return keepToken(given);
      setProblem("No user of this herd has this token.");
    } catch (error) {
      setProblem(error instanceof Error ? error.message : String(error));
    }
    setBusy(false);
    field.current?.select();
  }

  return (
    <main class="sign-in">
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void signIn();
        }}
      >
        <div class="brand"><span class="brand-mark" aria-hidden="true" />dockherd</div>
        <h1>Sign in</h1>
        <p>Sign in with your token. It works on every host of the herd.</p>
        <label class="field">
          <span>Token</span>
          <input
            ref={field}
            type="password"
            autocomplete="off"
            spellcheck={false}
            placeholder="dht_…"
            value={text}
            aria-invalid={problem !== ""}
            aria-describedby="sign-in-problem"
            onInput={(event) => setText(event.currentTarget.value)}
          />
        </label>
        <p id="sign-in-problem" class="problem" role="alert">{problem}</p>
        <button type="submit" class="button primary wide" disabled={busy}>
          {busy ? "Signing in…" : "Sign in"}
        </button>
        <p class="hint">
          An admin creates one with <code>dockherd user add NAME</code>. It is kept until this tab is closed.
        </p>
      </form>
    </main>
  );
}
