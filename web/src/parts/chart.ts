// uPlot in the page's colours. A module of its own, loaded when charts are shown first.
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { colorOf } from "./colors";

export interface ChartLook {
  /** One token of the style sheet for each line. */
  colors: readonly string[];
  format: (value: number) => string;
  /** Bytes: the scale goes by powers of two. */
  binary: boolean;
  /** What the scale reaches at least, so that a quiet container looks quiet. */
  least: number;
  onPoint: (index: number | null) => void;
  /** Asked at each drawing. */
  marks: () => readonly ChartMark[];
}

/** A vertical line at a moment, in Unix seconds. */
export interface ChartMark {
  time: number;
  label: string;
}

export type ChartData = (number | null)[][]; // Times in Unix seconds, then the values of each line.

export interface PageChart {
  show: (data: ChartData) => void;
  dispose: () => void;
}

const height = 132;
/** Less time would fill the chart with one line, and its axis with one time. */
const leastSeconds = 60;
const powersOfTwo = Array.from({ length: 50 }, (_, power) => 2 ** power);

export function drawChart(place: HTMLElement, look: ChartLook): PageChart {
  const faint = colorOf("--text-faint");
  const line = colorOf("--line");
  const font = `11px ${getComputedStyle(place).fontFamily}`;
  const axis = { stroke: faint, font, ticks: { show: false } };
  const ruler = document.createElement("canvas").getContext("2d");
  if (ruler) ruler.font = font;
  const widthOf = (label: string) => Math.ceil(ruler?.measureText(label).width ?? 0) + 8;
  const chart = new uPlot(
    {
      width: place.clientWidth,
      height,
      padding: [8, 28, 0, 0], // Half a time stands beyond the last tick.
      legend: { show: false },
      cursor: { y: false, points: { size: 6 }, sync: { key: "container" }, drag: { x: false, y: false } },
      scales: {
        x: {
          range: (_, from, to) => {
            const end = Math.max(to ?? 0, ...look.marks().map((mark) => mark.time));
            return [Math.min(from ?? 0, end - leastSeconds), end];
          },
        },
        y: { range: (_, __, most) => [0, Math.max(look.least, (most ?? 0) * 1.15)] },
      },
      series: [
        {},
        ...look.colors.map((token, index) => ({
          stroke: colorOf(token),
          width: 1.5,
          points: { show: false },
          ...(index === 0 ? { fill: colorOf(token).replace("rgb(", "rgba(").replace(")", ", 0.12)") } : {}),
        })),
      ],
      axes: [
        { ...axis, grid: { show: false }, space: 70, size: 28, values: (_, times) => timeLabels(times) },
        { ...axis, grid: { stroke: line, width: 1 }, space: 32, size: (_, labels) => Math.max(50, ...(labels ?? []).map(widthOf)), values: (_, values) => values.map(look.format), ...(look.binary ? { incrs: powersOfTwo } : {}) },
      ],
      hooks: { setCursor: [(shown) => look.onPoint(shown.cursor.idx ?? null)], draw: [(shown) => drawMarks(shown, look.marks(), faint)] },
    },
    [[], ...look.colors.map(() => [])],
    place,
  );
  const size = new ResizeObserver(() => chart.setSize({ width: place.clientWidth, height }));
  size.observe(place);
  return {
    show: (data) => chart.setData(data as uPlot.AlignedData),
    dispose: () => {
      size.disconnect();
      chart.destroy();
    },
  };
}

function timeLabels(times: readonly number[]): string[] {
  const step = (times[1] ?? 0) - (times[0] ?? 0);
  const ofDay: Intl.DateTimeFormatOptions = { hour: "2-digit", minute: "2-digit", hourCycle: "h23", ...(step < 60 && { second: "2-digit" }) };
  const format = new Intl.DateTimeFormat([], step >= 86_400 ? { month: "short", day: "numeric" } : ofDay);
  return times.map((time) => format.format(time * 1000));
}

/** The newest first, so that it keeps its label where marks are close together. */
function drawMarks(chart: uPlot, marks: readonly ChartMark[], color: string): void {
  const { ctx: canvas, bbox: box } = chart;
  const pixel = devicePixelRatio;
  let labelsEnd = Infinity;
  canvas.save();
  Object.assign(canvas, { strokeStyle: color, fillStyle: color, lineWidth: pixel, textAlign: "right", textBaseline: "top" });
  canvas.setLineDash([3 * pixel, 3 * pixel]);
  for (const { time, label } of [...marks].sort((a, b) => b.time - a.time)) {
    const x = Math.round(chart.valToPos(time, "x", true));
    if (x < box.left) break;
    canvas.beginPath();
    canvas.moveTo(x, box.top);
    canvas.lineTo(x, box.top + box.height);
    canvas.stroke();
    if (x > labelsEnd) continue;
    canvas.fillText(label, x - 3 * pixel, box.top);
    labelsEnd = x - canvas.measureText(label).width - 8 * pixel;
  }
  canvas.restore();
}
