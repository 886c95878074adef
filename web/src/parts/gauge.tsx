// How much of something a host uses.

interface GaugeProps {
  /** "Disk used on host1". */
  label: string;
  share: number;
  kind?: string;
}

export function Gauge({ label, share, kind = "used" }: GaugeProps) {
  const percent = Math.min(1, share) * 100;
  return (
    <span class={`meter ${kind}`} role="meter" aria-label={label} aria-valuemin={0} aria-valuemax={100} aria-valuenow={Math.round(percent)}>
      <i class={percent > 90 ? "full" : ""} style={{ width: `${percent}%` }} />
    </span>
  );
}
