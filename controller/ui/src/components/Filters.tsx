import { Search } from "lucide-preact";
import { count } from "../model/format";
import { useParam } from "../state/location";

/** Edits the URL parameter `q`. */
export function SearchBox({ label }: { label: string }) {
  const [query, setQuery] = useParam("q");
  return (
    <label class="search">
      <Search />
      <input
        type="search"
        aria-label={label}
        aria-keyshortcuts="/"
        placeholder={label}
        value={query}
        onInput={(event) => setQuery(event.currentTarget.value)}
      />
      {!query && <kbd>/</kbd>}
    </label>
  );
}

interface Choice {
  value: string;
  label: string;
  total: number;
}

/** Sets a URL parameter to one of the choices. */
export function Choices({ param, choices }: { param: string; choices: Choice[] }) {
  const [current, choose] = useParam(param);
  return (
    <div class="row">
      {choices.map(({ value, label, total }) => (
        <button key={value} type="button" aria-pressed={current === value} onClick={() => choose(value)}>
          {label} <span class="muted">{count(total)}</span>
        </button>
      ))}
    </div>
  );
}
