import type { ComponentChildren } from "preact";
import { ApiError } from "../api/client";
import { capitalize, sentence } from "../model/format";
import type { Tone } from "../model/tone";
import { ToneIcon } from "./Badge";

export function Notice({ tone, title, children }: { tone: Tone; title: string; children?: ComponentChildren }) {
  return (
    <div class={`notice ${tone}`}>
      <ToneIcon tone={tone} />
      <div>
        <strong>{title}</strong>
        {children}
      </div>
    </div>
  );
}

export function ErrorNotice({ error, children }: { error: Error; children?: ComponentChildren }) {
  return (
    <div role="alert">
      <Notice tone="critical" title={capitalize(error.message)}>
        {error instanceof ApiError && (
          <p>
            {sentence(error.problem.detail)} {sentence(error.problem.remedy)}
          </p>
        )}
        {children}
      </Notice>
    </div>
  );
}
