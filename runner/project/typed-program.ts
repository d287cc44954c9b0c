import { resolve } from 'node:path'
import type { Scenario, Settings } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { resolveFile } from '../../nodejs/modules/resolve-file.ts'

/** Settings that record a program given on the command line, so that its tokens are self-contained. */
export interface TypedProgram {
  /** The path as the user typed it, relative to the working directory. */
  readonly program: string
  readonly arguments: readonly string[]
}

/** Resolves the program in the settings to a file, if they have one. */
export function typedProgram(settings: Settings & Partial<TypedProgram>): string | undefined {
  const { program } = settings
  if (program === undefined) return undefined
  const file = resolveFile(resolve(program))
  if (file !== undefined) return file
  throw new UsageError(
    'no-such-file',
    `There is no program ${program} in ${process.cwd()}. Check the path. To replay a token, run the command in the folder where the token was created.`,
  )
}

/** Copies the program in the settings, if any, into the scenario's defaults. */
export function withTypedProgram(scenario: Scenario, settings: Settings & Partial<TypedProgram>): Scenario {
  const { program, arguments: given } = settings
  return program === undefined
    ? scenario
    : { ...scenario, defaults: { ...scenario.defaults, program, arguments: given } as Settings }
}
