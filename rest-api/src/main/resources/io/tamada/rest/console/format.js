// Formats values for display.

export const SEVERITY_COLORS = { critical: "bad", warning: "warn", note: "" };

export function bytes(value) {
  const units = ["B", "kB", "MB", "GB", "TB"];
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) { value /= 1024; unit++; }
  return `${unit === 0 || value >= 100 ? Math.round(value) : value.toFixed(1).replace(/\.0$/, "")} ${units[unit]}`;
}

export function seconds(milliseconds, digits = 1) {
  return `${(milliseconds / 1000).toFixed(digits)} s`;
}

export function lsn(value) {
  const number = BigInt(value);
  return `${(number >> 32n).toString(16)}/${(number & 0xffffffffn).toString(16)}`.toUpperCase();
}

// Date and time in the browser's locale and time zone.
export function when(iso) {
  const date = new Date(iso);
  return isNaN(date) ? String(iso) : date.toLocaleString([], { dateStyle: "medium", timeStyle: "medium" });
}

export function clock(iso, withSeconds = true) {
  return new Date(iso).toLocaleTimeString([], { hourCycle: "h23", hour: "2-digit", minute: "2-digit", second: withSeconds ? "2-digit" : undefined });
}

export function ago(iso) {
  const passed = (Date.now() - new Date(iso)) / 1000;
  const steps = [[86400 * 2, 86400, "day"], [3600 * 2, 3600, "hour"], [60, 60, "minute"]];
  for (const [from, size, unit] of steps) {
    if (passed >= from) return new Intl.RelativeTimeFormat([], { numeric: "always" }).format(-Math.floor(passed / size), unit);
  }
  return "just now";
}
