/** Sorts node2 before node10. */
export const compareNames = new Intl.Collator("en", { numeric: true }).compare;

export type SortKey<T> = (item: T) => string | number;

export function sortBy<T>(items: readonly T[], key: SortKey<T>, descending = false): T[] {
  const compare = (a: string | number, b: string | number) =>
    typeof a === "number" && typeof b === "number" ? a - b : compareNames(`${a}`, `${b}`);
  return items.toSorted((a, b) => (descending ? -1 : 1) * compare(key(a), key(b)));
}

/** The items that contain every word of the query in some field, ignoring case. */
export function search<T>(items: readonly T[], query: string, fields: (item: T) => (string | undefined)[]): T[] {
  const words = query.toLowerCase().split(/\s+/);
  return items.filter((item) => {
    const text = fields(item).join(" ").toLowerCase();
    return words.every((word) => text.includes(word));
  });
}

export function groupBy<T, K>(items: readonly T[], key: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const group = groups.get(key(item)) ?? [];
    group.push(item);
    groups.set(key(item), group);
  }
  return groups;
}

export const sum = <T>(items: readonly T[], value: (item: T) => number) =>
  items.reduce((total, item) => total + value(item), 0);

/** Pages count from 1. The request is clamped, because a listing can shrink while it is shown. */
export function paginate<T>(items: readonly T[], requested: number, size: number) {
  const pages = Math.max(1, Math.ceil(items.length / size));
  const page = Math.min(pages, Math.max(1, Math.floor(requested) || 1));
  const offset = (page - 1) * size;
  return { page, pages, offset, items: items.slice(offset, offset + size) };
}
