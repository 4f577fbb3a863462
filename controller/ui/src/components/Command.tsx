import { Copy } from "lucide-preact";
import { useAsTyped } from "../api/queries";
import { showToast } from "../state/overlays";

export function Command(props: { text: string }) {
  const text = useAsTyped()(props.text);
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text);
      showToast("Copied");
    } catch {
      showToast("The browser denied access to the clipboard. Select the text to copy it.");
    }
  };
  return (
    <span class="command">
      <code>{text}</code>
      <button type="button" class="quiet" aria-label={`Copy ${text}`} onClick={copy}>
        <Copy />
      </button>
    </span>
  );
}

/** Advice that may quote commands. */
export function Remedy({ text }: { text: string }) {
  return <>{useAsTyped()(text)}</>;
}
