import type { AnyMachine } from '../sim/machine/machine.ts'
import { machineOf } from './machine.ts'
import { type FileUrl, type NodeProgramOptions, specOf } from './program-options.ts'

/**
 * Runs an unmodified Node.js program as a simulated node: `server: () => nodeProgram('./server.ts')`. A relative path
 * is resolved from the calling file.
 */
export function nodeProgram(file: string | FileUrl, options: NodeProgramOptions = {}): AnyMachine {
  return machineOf(specOf(file, options, new Error('called')))
}
