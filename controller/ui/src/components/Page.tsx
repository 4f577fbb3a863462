import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";

interface Props {
  title: string;
  actions?: ComponentChildren;
  children: ComponentChildren;
}

export function Page({ title, subtitle, actions, children }: Props & { subtitle?: ComponentChildren }) {
  useEffect(() => {
    document.title = `${title} · Ashlar`;
  }, [title]);
  return (
    <>
      <header class="page-header">
        <div>
          <h1>{title}</h1>
          {subtitle && <div class="subtitle">{subtitle}</div>}
        </div>
        <div class="row">{actions}</div>
      </header>
      {children}
    </>
  );
}

export function Card({ title, actions, children }: Props) {
  return (
    <section class="card" aria-label={title}>
      <header class="spread">
        <h2>{title}</h2>
        {actions}
      </header>
      {children}
    </section>
  );
}

export function Stat({ title, value, unit, children }: Props & { value: string; unit?: string }) {
  return (
    <section class="card stat" aria-label={title}>
      <h2>{title}</h2>
      <p>
        <strong>{value}</strong> <span class="unit">{unit}</span>
      </p>
      {children}
    </section>
  );
}

export function Empty({ title, children }: { title: string; children?: ComponentChildren }) {
  return (
    <div class="empty">
      <strong>{title}</strong>
      {children}
    </div>
  );
}
