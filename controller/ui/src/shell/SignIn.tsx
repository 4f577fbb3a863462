import { useLayoutEffect, useRef } from "preact/hooks";
import { hasStatus } from "../api/client";
import { setToken, token } from "../api/session";
import { Command } from "../components/Command";
import { ErrorNotice } from "../components/Notice";

export function SignIn({ error, retry }: { error: Error; retry: () => void }) {
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    document.title = "Sign in · Ashlar";
    input.current?.focus();
  }, []);
  const rejected = hasStatus(error, 401);
  const submit = (event: Event) => {
    event.preventDefault();
    const entered = input.current?.value.trim() ?? "";
    if (entered === token.value) retry();
    else setToken(entered);
  };
  return (
    <main class="sign-in">
      <form class="card" onSubmit={submit}>
        <h1 class="brand">
          <img src="icon.svg" alt="" />
          Sign in to Ashlar
        </h1>
        {(token.value || !rejected) && (
          <ErrorNotice error={error}>
            {!rejected && (
              <button type="button" onClick={retry}>
                Retry
              </button>
            )}
          </ErrorNotice>
        )}
        <label class="field">
          Token
          <input ref={input} type="password" required autocomplete="off" />
          <small>An Ashlar API token or a Kubernetes token. It is kept in this tab only.</small>
        </label>
        <button type="submit" class="primary">
          Sign in
        </button>
        <p class="muted">Or sign in with your kubeconfig:</p>
        <Command text="kubectl ashlar ui" />
      </form>
    </main>
  );
}
