/**
 * Stands in for `jiti` in a simulated node. Simulated Node.js loads TypeScript itself, and keeps what it has compiled
 * between starts and runs. `jiti` would compile the user's files again on each new disk.
 */
export function createJiti(): { readonly import: (path: string) => Promise<unknown> } {
  return { import: (path) => import(path) }
}
