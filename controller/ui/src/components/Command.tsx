import { Copy } from "lucide-preact";
import { showToast } from "../state/overlays";

export function Command({ text }: { text: string }) {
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
