/** The machines of a deployed run: the `petrel` command, and the simulator's own actors. */
import { fileURLToPath } from 'node:url'
import type { Program } from '../../../nodejs/host/program.ts'
import { machineOf } from '../../../nodejs/machine.ts'
import { type NodeProgramOptions, specOf } from '../../../nodejs/program-options.ts'
import type { AnyMachine } from '../../../sim/machine/machine.ts'
import type { Files } from './files.ts'

const COMMAND = fileURLToPath(new URL('../../../cli.js', import.meta.url))

export interface ProgramOptions extends Omit<NodeProgramOptions, 'files' | 'arguments'> {
  readonly files: Files
}

/** @param prepare runs in the new process, before its first module */
export function petrelProgram(
  words: readonly string[],
  { files, ...options }: ProgramOptions,
  prepare?: (program: Program) => void,
): AnyMachine {
  const spec = specOf(COMMAND, { ...options, arguments: words }, new Error('called'))
  return machineOf({ ...spec, files }, (load, program) => {
    prepare?.(program)
    return load()
  })
}

/** Runs a function as a process. It has simulated sockets and files, and costs no start of a realm. */
export function inlineProgram(
  { files, ...options }: ProgramOptions,
  main: (program: Program) => Promise<void>,
): AnyMachine {
  const spec = specOf(COMMAND, options, new Error('called'))
  return machineOf({ ...spec, files, exports: {} }, (_load, program) => main(program))
}

/** The path at which the `petrel` command sees a file of this computer. */
export function seenPath(path: string, cwd: string): string {
  return specOf(COMMAND, { cwd }, new Error('called')).place.seen(path)
}

/** The last line that the `petrel` command has written for people, or else its last line. */
export function lastMessageIn(lines: readonly string[]): string {
  return lines.findLast((line) => line.startsWith('petrel:')) ?? lines.at(-1) ?? 'it printed nothing'
}
