import { checkType } from '../../host/arguments.ts'
import type { Program } from '../../host/program.ts'

/** Signal numbers on Linux. */
export const SIGNALS = {
  SIGHUP: 1,
  SIGINT: 2,
  SIGQUIT: 3,
  SIGABRT: 6,
  SIGKILL: 9,
  SIGUSR1: 10,
  SIGUSR2: 12,
  SIGPIPE: 13,
  SIGALRM: 14,
  SIGTERM: 15,
  SIGCHLD: 17,
  SIGCONT: 18,
  SIGWINCH: 28,
} as const

/** Signals that do not terminate a Node.js process by default. */
const IGNORED = new Set(['SIGPIPE', 'SIGCHLD', 'SIGCONT', 'SIGWINCH'])

export type Signal = keyof typeof SIGNALS

/** The name of a signal that is given by name or number. Undefined for 0, which only tests whether a process exists. */
export function signalOf(signal: unknown = 'SIGTERM'): Signal | undefined {
  const named = Object.entries(SIGNALS).find((entry) => entry.includes(signal as string))
  if (named === undefined && signal !== 0)
    throw Object.assign(new TypeError(`Unknown signal: ${String(signal)}`), { code: 'ERR_UNKNOWN_SIGNAL' })
  return named?.[0] as Signal | undefined
}

/** Delivers a signal to a program. Call it while that program is running. */
export function receiveSignal(program: Program, name: Signal): void {
  const isHandled = name !== 'SIGKILL' && program.process.emit(name, name, SIGNALS[name])
  if (!isHandled && !IGNORED.has(name)) program.die(128 + SIGNALS[name], name)
}

/** `process.kill`, which reaches the processes of the program's own node. */
export function killOf(program: Program): (pid: number, signal?: unknown) => true {
  return (pid, signal) => {
    if (!/^-?\d+$/.test(String(pid))) checkType(pid, 'pid', 'number')
    const name = signalOf(signal)
    const target = program.family.members.find((member) => member.program.process.pid === Number(pid))?.program
    if (target === undefined)
      throw Object.assign(new Error('kill ESRCH'), { code: 'ESRCH', errno: -3, syscall: 'kill' })
    if (name === undefined) return true
    if (target !== program) program.family.post(program, target, name, () => receiveSignal(target, name))
    else if (name === 'SIGKILL' || program.process.listenerCount(name) === 0) receiveSignal(program, name)
    else program.wake(() => program.process.emit(name, name, SIGNALS[name]), 0.01)
    return true
  }
}
