// The page's own signs, drawn on 16 by 16. They only accompany words, or stand in buttons that have a name.
const shapes = {
  herd: "M2.5 2.5h3v11h-3zM6.5 6.5h3v7h-3zM10.5 4.5h3v9h-3z",
  containers: "M2.5 4h11M2.5 8h11M2.5 12h11",
  services: "M2.5 6.5h7v7h-7zM4.5 6.5v-2h7v7h-2M6.5 4.5v-2h7v7h-2",
  hosts: "M2.5 2.5h11v4.5h-11zM2.5 9h11v4.5h-11zM5 4.75h.01M5 11.25h.01",
  images: "M8 2 14 5 8 8 2 5zM2 8l6 3 6-3M2 11l6 3 6-3",
  volumes: "M2.5 4a5.5 2 0 1 0 11 0a5.5 2 0 1 0-11 0v8a5.5 2 0 0 0 11 0V4M2.5 8a5.5 2 0 0 0 11 0",
  events: "M1.5 8h3l2-5 3 10 2-5h3",
  create: "M8 3v10M3 8h10",
  search: "M7 12A5 5 0 1 0 7 2a5 5 0 0 0 0 10M10.7 10.7 14 14",
  start: "M5 3v10l8-5z",
  stop: "M4 4h8v8H4z",
  restart: "M13 8a5 5 0 1 1-1.5-3.6M13 2v3h-3",
  pause: "M5.5 3.5v9M10.5 3.5v9",
  unpause: "M3.5 3.5v9M7 3.5v9l6-4.5z",
  kill: "M5 2h6l3 3v6l-3 3H5l-3-3V5zM6 6l4 4M10 6l-4 4",
  remove: "M3 4.5h10M6.5 4.5V2.5h3v2M4.5 4.5l.5 9h6l.5-9M6.8 7v4M9.2 7v4",
  console: "M2.5 4.5 6 8l-3.5 3.5M8 12h5.5",
  logs: "M3 3h10M3 6.3h7M3 9.6h10M3 13h5",
  open: "M6 3H3v10h10v-3M9 2.5h4.5V7M13 3 7.5 8.5",
  light: "M8 11a3 3 0 1 0 0-6 3 3 0 0 0 0 6M8 1.5v1M8 13.5v1M1.5 8h1M13.5 8h1M3.4 3.4l.7.7M11.9 11.9l.7.7M3.4 12.6l.7-.7M11.9 4.1l.7-.7",
  dark: "M13.5 9.5A6 6 0 0 1 6.5 2.5a6 6 0 1 0 7 7z",
  system: "M2 3h12v8H2zM6 13.5h4",
  keys: "M1.5 4h13v8h-13zM4 6.5h.01M6.7 6.5h.01M9.3 6.5h.01M12 6.5h.01M5 9.5h6",
  signout: "M6 2.5H2.5v11H6M10 5l3 3-3 3M13 8H6",
  close: "M4 4l8 8M12 4l-8 8",
  more: "M3.5 8h.01M8 8h.01M12.5 8h.01",
  down: "M4 6l4 4 4-4",
  warning: "M8 2 14.5 13.5h-13zM8 6.5v3M8 11.5h.01",
  check: "M3 8.5 6.5 12 13 4.5",
  download: "M8 2v8M4.5 7 8 10.5 11.5 7M2.5 13.5h11",
  copy: "M5.5 5.5h8v8h-8zM10.5 5.5v-3h-8v8h3",
} as const;

export type IconName = keyof typeof shapes;

export function Icon({ name }: { name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true" focusable="false">
      <path d={shapes[name]} />
    </svg>
  );
}
