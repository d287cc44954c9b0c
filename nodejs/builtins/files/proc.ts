/** The entries of `/proc` with which programs tell processes, containers and boots apart. No disk fault affects them. */
import { createHash } from 'node:crypto'
import type { SimulatedDisk } from '../../../sim/node/disk.ts'
import type { Program } from '../../host/program.ts'

export type ProcEntry =
  | { readonly kind: 'file'; readonly text: string }
  | { readonly kind: 'link'; readonly target: string }
  | { readonly kind: 'folder'; readonly names: readonly string[] }

/** The unit of a process's start time. */
const TICK_MS = 10
/** The fields of `stat` between the parent's pid and the start time, and after the start time. */
const STAT_ZEROS = { before: '0 '.repeat(17), after: ' 0'.repeat(30) }
/** Metrics clients read this. */
const LIMITS = 'Max open files            1048576              1048576              files\n'

export function isInProc(path: string): boolean {
  return path === '/proc' || path.startsWith('/proc/')
}

/** `path` is absolute, and has no link before its last name. */
export function procEntryAt(program: Program, path: string): ProcEntry | undefined {
  const processes = program.family.programs.filter(({ isThread }) => !isThread)
  switch (path) {
    case '/proc':
      return { kind: 'folder', names: [...processes.map(({ process }) => String(process.pid)), 'self', 'sys'] }
    case '/proc/self':
      return { kind: 'link', target: String(program.process.pid) }
    case '/proc/sys':
      return { kind: 'folder', names: ['kernel'] }
    case '/proc/sys/kernel':
      return { kind: 'folder', names: ['random'] }
    case '/proc/sys/kernel/random':
      return { kind: 'folder', names: ['boot_id'] }
    case '/proc/sys/kernel/random/boot_id':
      return { kind: 'file', text: `${bootIdOf(program)}\n` }
  }
  const [pid, ...names] = path.split('/').slice(2)
  const owner = processes.find(({ process }) => String(process.pid) === pid)
  return owner && entryOfProcess(owner, names.join('/'))
}

function entryOfProcess(program: Program, name: string): ProcEntry | undefined {
  switch (name) {
    case '':
      return { kind: 'folder', names: ['limits', 'ns', 'stat'] }
    case 'limits':
      return { kind: 'file', text: LIMITS }
    case 'ns':
      return { kind: 'folder', names: ['pid'] }
    case 'ns/pid':
      return { kind: 'link', target: `pid:[${pidNamespaceOf(program)}]` }
    case 'stat':
      return { kind: 'file', text: statOf(program) }
    default:
      return undefined
  }
}

function statOf({ process, startedAtMs }: Program): string {
  const startTicks = Math.floor(startedAtMs / TICK_MS)
  return `${process.pid} (node) S ${process.ppid} ${STAT_ZEROS.before}${startTicks}${STAT_ZEROS.after}\n`
}

function bootIdOf({ spec, context }: Program): string {
  const digest = digestOf(`${spec.mount?.host ?? context.self} ${(context.disk as SimulatedDisk).powerLosses}`)
  return digest.toString('hex', 0, 16).replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

/** Nodes that share a host cannot see each other's processes, so each has a namespace of its own. */
function pidNamespaceOf({ spec, context }: Program): number {
  const container = spec.isContainer === true ? context.kernel.incarnation : 0
  return digestOf(`${context.self} ${container}`).readUInt32BE()
}

function digestOf(text: string): Buffer {
  return createHash('sha256').update(text).digest()
}
