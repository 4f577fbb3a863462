import { useEffect } from "preact/hooks";
import { hasStatus } from "../api/client";
import { useIdentity } from "../api/queries";
import { token } from "../api/session";
import { useLastError } from "../components/Loaded";
import { dialog } from "../state/overlays";
import { useStore } from "../state/store";
import { Shell } from "./Shell";
import { SignIn } from "./SignIn";

function Session() {
  const identity = useIdentity();
  const error = useLastError(identity);
  useEffect(() => () => dialog.set(undefined), []);
  if (identity.data && !hasStatus(error, 401)) return <Shell identity={identity.data} />;
  return error && <SignIn error={error} retry={() => void identity.refetch()} />;
}

export function App() {
  return <Session key={useStore(token)} />;
}
