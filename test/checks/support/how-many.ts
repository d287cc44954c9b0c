/**
 * The number of histories to compare with brute force. For a longer run, use `HISTORIES=100000 npx vitest run
 * test/checks/consistency`.
 */
export function howMany(usually: number): number {
  return Number(process.env['HISTORIES'] ?? usually)
}
