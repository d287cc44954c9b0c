import { posix, relative, sep } from 'node:path'
import type { ProgramSpec } from './program-spec.ts'

/** For an ENOENT about a file that the project has but hides: text to append to the message. */
export function missingFileHint(error: unknown, { project, place, cwd }: ProgramSpec): string | undefined {
  const { code, path } = (error ?? {}) as { readonly code?: unknown; readonly path?: unknown }
  if (code !== 'ENOENT' || typeof path !== 'string') return undefined
  const absolute = posix.resolve(cwd, path)
  if (!project.isHidden(absolute)) return undefined
  const name = relative(place.root, place.real(absolute)).replaceAll(sep, '/')
  const option = posix.basename(name).startsWith('.env') ? `envFile: '${name}'` : `projectFiles: ['${name}']`
  return `. Your project has ${name}, but it is hidden from the simulated disk. Add the option ${option}`
}
