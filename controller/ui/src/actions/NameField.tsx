import { useState } from "preact/hooks";
import { NAME_PATTERN } from "../model/volumes";

const RULE = "Letters, digits, dots, hyphens and underscores, starting with a letter or digit.";

export function NameField({ suggestion }: { suggestion: string }) {
  const [name, setName] = useState(suggestion);
  return (
    <label class="field">
      Name
      <input
        name="name"
        required
        autocomplete="off"
        pattern={NAME_PATTERN}
        title={RULE}
        value={name}
        onInput={(event) => setName(event.currentTarget.value)}
      />
      <small>{RULE}</small>
    </label>
  );
}
