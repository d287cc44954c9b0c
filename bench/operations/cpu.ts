import { readdirSync, readFileSync } from 'node:fs'

/** The unit of the times in /proc, which Linux fixes for all programs. */
const TICKS_PER_SECOND = 100

/** The CPU time of this process and all its descendants, including those that have ended and been waited for. */
export function treeCpuSeconds(): number {
  const processes = readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? (statOf(Number(name)) ?? []) : []))
  const ticksOf = (pid: number): number => {
    const own = processes.find((one) => one.pid === pid)?.ticks ?? 0
    return processes.filter(({ parent }) => parent === pid).reduce((sum, child) => sum + ticksOf(child.pid), own)
  }
  return ticksOf(process.pid) / TICKS_PER_SECOND
}

function statOf(pid: number): { pid: number; parent: number; ticks: number } | undefined {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8')
    // After the command: the state, the parent, and from the twelfth field on utime, stime, cutime and cstime.
    const fields = text
      .slice(text.lastIndexOf(')') + 2)
      .split(' ')
      .map(Number)
    return { pid, parent: fields[1]!, ticks: fields.slice(11, 15).reduce((sum, ticks) => sum + ticks) }
  } catch {
    // The process has ended since the listing.
    return undefined
  }
}
