import { useLayoutEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { useStore } from "../state/store";
import { theme } from "../state/theme";

const HEIGHT = 132;
const MIN_SECONDS = 60;
const BINARY_STEPS = Array.from({ length: 50 }, (_, power) => 2 ** power);

export interface Scale {
  format: (value: number) => string;
  /** The axis reaches at least this value, so that noise does not fill an idle chart. */
  floor: number;
  binary?: boolean;
}

interface Props {
  label: string;
  /** Times in seconds, reads, writes. */
  data: uPlot.AlignedData;
  scale: Scale;
  onHover: (index: number | undefined) => void;
}

const clockTime = (seconds: number) => new Date(seconds * 1000).toLocaleTimeString("en-GB");

function options(element: HTMLElement, scale: Scale, onHover: Props["onHover"]): uPlot.Options {
  const style = getComputedStyle(element);
  const color = (name: string) => style.getPropertyValue(`--${name}`);
  const axis = { stroke: color("muted"), font: `11px ${style.fontFamily}`, ticks: { show: false } };
  const line = (name: string) => ({
    stroke: color(name),
    fill: `${color(name)}14`,
    width: 1.75,
    points: { show: false },
  });
  return {
    width: element.clientWidth,
    height: HEIGHT,
    padding: [8, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    hooks: { setCursor: [(plot) => onHover(plot.cursor.idx ?? undefined)] },
    scales: {
      x: {
        range: ({ data: [times] }) => {
          const last = times[times.length - 1] ?? Date.now() / 1000;
          return [Math.min(times[0] ?? last, last - MIN_SECONDS), last];
        },
      },
      y: { range: (_plot, _min, max) => [0, Math.max(max * 1.1, scale.floor)] },
    },
    axes: [
      { ...axis, size: 24, gap: 10, space: 80, grid: { show: false }, values: (_, ticks) => ticks.map(clockTime) },
      {
        ...axis,
        size: scale.binary ? 66 : 48,
        space: 24,
        grid: { stroke: color("border"), width: 1 },
        values: (_, ticks) => ticks.map(scale.format),
        ...(scale.binary && { incrs: BINARY_STEPS }),
      },
    ],
    series: [{}, line("read"), line("write")],
  };
}

export function Chart({ label, data, scale, onHover }: Props) {
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(null);
  const currentTheme = useStore(theme);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a canvas must be redrawn to get a new theme's colours
  useLayoutEffect(() => {
    const element = container.current;
    if (!element) return;
    const created = new uPlot(options(element, scale, onHover), data, element);
    const observer = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height: HEIGHT }));
    observer.observe(element);
    plot.current = created;
    return () => {
      observer.disconnect();
      created.destroy();
    };
  }, [scale, onHover, currentTheme]);
  useLayoutEffect(() => plot.current?.setData(data), [data]);
  return <div class="chart" role="img" aria-label={label} ref={container} />;
}
