import { useMutation } from "@tanstack/preact-query";
import { Lock } from "lucide-preact";
import type { ComponentChildren, VNode } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { explain, waitingFor } from "../api/client";
import { queryClient, useIdentity, useIsTenant } from "../api/queries";
import { ErrorNotice, Notice } from "../components/Notice";
import { sentence } from "../model/format";
import { dialog, showToast } from "../state/overlays";
import { useStore } from "../state/store";

/** Rights on a namespace's claims suffice for a self-service action. */
export function useIsLocked(selfService?: boolean): boolean {
  const identity = useIdentity().data;
  return identity?.role !== "admin" && !(selfService && identity?.namespaces);
}

export function ActionButton({
  opens,
  kind,
  selfService,
  children,
}: {
  /** A function first loads the object that the dialog is about. */
  opens: VNode | (() => Promise<VNode>);
  kind?: "primary" | "danger";
  selfService?: boolean;
  children: ComponentChildren;
}) {
  const locked = useIsLocked(selfService);
  if (useIsTenant() && !selfService) return null;
  const open = async () => {
    try {
      const loaded = typeof opens === "function" ? await opens() : opens;
      // A slow response must not change the subject of a dialog that was opened meanwhile.
      if (loaded === opens || !dialog.value) dialog.set(loaded);
    } catch (error) {
      showToast(explain(error));
    }
  };
  return (
    <button
      type="button"
      class={locked ? "muted" : kind}
      title={locked ? "Needs the admin role" : undefined}
      aria-haspopup="dialog"
      onClick={open}
    >
      {locked && <Lock />}
      {children}
    </button>
  );
}

interface Props {
  title: string;
  verb: string;
  /** Gets a reader for the form's fields, and returns the message that reports success. */
  run: (field: (name: string) => string) => Promise<string>;
  destructive?: boolean;
  /** Text that the user has to type first. */
  confirmation?: string;
  disabled?: boolean;
  selfService?: boolean;
  children: ComponentChildren;
}

/** A modal form for one change. The controller decides who may make it; the role is only a hint here. */
export function ActionDialog({
  title,
  verb,
  run,
  destructive,
  confirmation = "",
  disabled,
  selfService,
  children,
}: Props) {
  const element = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  const locked = useIsLocked(selfService);
  const [typed, setTyped] = useState("");
  const awaited = useStore(waitingFor);
  const action = useMutation({
    networkMode: "always",
    onMutate: () => waitingFor.set(""),
    mutationFn: (form: FormData) => run((name) => `${form.get(name) ?? ""}`),
    onSuccess: (message) => {
      showToast(message);
      element.current?.close();
    },
    onError: (error) => {
      if (!element.current?.open) showToast(`${title} failed. ${explain(error)}`);
    },
    onSettled: () => void queryClient.invalidateQueries(),
  });
  useLayoutEffect(() => element.current?.showModal(), []);
  return (
    <dialog ref={element} aria-labelledby={titleId} onClose={() => dialog.set(undefined)}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (!action.isPending) action.mutate(new FormData(event.currentTarget));
        }}
      >
        <h2 id={titleId}>{title}</h2>
        {children}
        {confirmation && (
          <label class="field">
            <span>
              Type <code>{confirmation}</code> to confirm
            </span>
            <input autocomplete="off" value={typed} onInput={(event) => setTyped(event.currentTarget.value)} />
          </label>
        )}
        {action.isPending && awaited && <Notice tone="neutral" title={sentence(awaited.replace(/ Retry\.$/, ""))} />}
        {action.error ? (
          <ErrorNotice error={action.error} />
        ) : (
          locked && <Notice tone="neutral" title="You are signed in as a viewer. Changes need the admin role." />
        )}
        <div class="row end">
          <button type="button" onClick={() => element.current?.close()}>
            {action.isPending ? "Hide" : "Cancel"}
          </button>
          <button
            type="submit"
            class={destructive ? "primary danger" : "primary"}
            aria-disabled={action.isPending}
            disabled={disabled || (confirmation !== "" && typed !== confirmation)}
          >
            {action.isPending ? "Working…" : verb}
          </button>
        </div>
      </form>
    </dialog>
  );
}
