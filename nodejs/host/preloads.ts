import type { Preload } from '../modules/preload.ts'
import { preloadsIn, shellWords } from '../helpers/command-line.ts'
import type { ProgramSpec } from './program-spec.ts'

/** The modules to import before the main one. As in Node, those of `NODE_OPTIONS` come first. */
export function preloadsOf(spec: ProgramSpec): readonly Preload[] {
  const inherited = preloadsIn(shellWords(spec.environment['NODE_OPTIONS'] ?? '')).map((name) => ({
    specifier: name.replace(/^\./, () => `${spec.cwd}/.`),
    hint: `NODE_OPTIONS preloads it, and ${originOf(spec)}`,
  }))
  const own = spec.preload.map((specifier) => ({
    specifier,
    hint: 'It is preloaded by the preload option, or by a --require or --import flag',
  }))
  return [...inherited, ...own]
}

function originOf({ environment, nodeOptions }: ProgramSpec): string {
  if (environment['NODE_OPTIONS'] !== nodeOptions?.value) return 'is set by the parent process'
  if (nodeOptions?.envFile === undefined) return 'is set by the env option'
  return `is set by envFile '${nodeOptions.envFile}'. If the test does not need it, add the option env: { NODE_OPTIONS: '' }`
}
