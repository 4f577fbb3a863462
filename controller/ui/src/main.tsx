import "uplot/dist/uPlot.min.css";
import "./styles/base.css";
import "./styles/layout.css";
import "./styles/components.css";
import "./styles/forms.css";
import "./styles/table.css";
import "./styles/topology.css";
import { QueryClientProvider } from "@tanstack/preact-query";
import { render } from "preact";
import { queryClient } from "./api/queries";
import { acceptTokenFromUrl, token } from "./api/session";
import { App } from "./shell/App";
import { followLocation } from "./state/location";
import { applyTheme } from "./state/theme";

// One user must never see data that was cached for another.
token.subscribe(() => queryClient.clear());
acceptTokenFromUrl();
addEventListener("hashchange", acceptTokenFromUrl);
followLocation();
applyTheme();

render(
  <QueryClientProvider client={queryClient}>
    <App />
  </QueryClientProvider>,
  document.body.appendChild(document.createElement("div")),
);
