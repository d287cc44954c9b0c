/** Runs the commands that precede a run, such as `petrel setup`, in a world without faults. */
import type { AnyMachine } from '../../../sim/machine/machine.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { World } from '../../../sim/world.ts'
import { type Files, readFiles } from './files.ts'
import { lastMessageIn, petrelProgram, type ProgramOptions } from './programs.ts'

export interface Preparation {
  /** Each is a command line of `petrel`. */
  readonly commands: readonly (readonly string[])[]
  /** What they read, by path. */
  readonly texts?: Readonly<Record<string, string>>
}

type Options = Omit<ProgramOptions, 'files'>

/** The file with what the last command has printed. */
export const LAST_OUTPUT = '/root/output'
const HOST = 'admin'
const MAX_COMMAND_MS = 600_000

/** The seed is fixed, so all runs with the same commands can share the result. */
const prepared = new Map<string, Files>()

/** Returns all that the commands leave on their disk. Throws a `UsageError` if one of them fails. */
export function prepareFiles({ commands, texts = {} }: Preparation, options: Options): Files {
  const key = JSON.stringify([commands, texts, options])
  return prepared.getOrInsertComputed(key, () => {
    const given: Files = new Map(Object.entries(texts).map(([path, text]) => [path, Buffer.from(text)]))
    return commands.reduce((files, words) => runCommand(words, { ...options, files }), given)
  })
}

function runCommand(words: readonly string[], options: ProgramOptions): Files {
  const machine = (): AnyMachine => petrelProgram(words, options)
  const world = new World({ seed: 1, protocol: {}, nodes: [{ id: HOST, role: 'desk', machine }] })
  world.run(MAX_COMMAND_MS)
  world.kernels.dispose()
  const node = world.node(HOST)
  if (node.exitCode === 0)
    return new Map(readFiles(node, options.files)).set(LAST_OUTPUT, Buffer.from(node.output.join('\n')))
  const reason = world.findings[0]?.summary ?? lastMessageIn(node.output)
  throw new UsageError('bad-system', `petrel ${words.slice(0, 2).join(' ')} has failed in simulation: ${reason}`)
}
