import { posix, relative, sep } from 'node:path'
import type { ProgramSpec } from './program-spec.ts'

/** For a file that the project has but hides, or an addon that was never compiled: text to append to the message. */
export function missingFileHint(error: unknown, { project, place, cwd }: ProgramSpec): string | undefined {
  const { code, path, requireStack } = (error ?? {}) as Readonly<Record<string, unknown>>
  const [folder, owner] = /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(String(requireStack)) ?? []
  if (code === 'MODULE_NOT_FOUND' && folder !== undefined && project.kindOf(`${folder}/binding.gyp`) === 'file')
    return `. ${owner} has a native addon, which may not be compiled. If the test does not need it, add the option modules: { '${owner}': false }`
  if (code !== 'ENOENT' || typeof path !== 'string') return undefined
  const absolute = posix.resolve(cwd, path)
  if (!project.isHidden(absolute)) return undefined
  const name = relative(place.root, place.real(absolute)).replaceAll(sep, '/')
  const option = posix.basename(name).startsWith('.env') ? `envFile: '${name}'` : `projectFiles: ['${name}']`
  return `. Your project has ${name}, but it is hidden from the simulated disk. Add the option ${option}`
}
