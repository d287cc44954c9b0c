import { existsSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Command } from './scripts.ts'

const TYPED_CONFIGS = ['next.config.ts', 'next.config.mts']

/**
 * Prefers the standalone build of Next.js to its command line. That needs a native compiler for `next dev`, and for a
 * configuration in TypeScript, and downloads one if it cannot load it.
 */
export function withStandaloneBuild(root: string, workspace: string, commands: readonly Command[]): readonly Command[] {
  const isNext = ({ file }: Command): boolean => basename(file) === 'next'
  if (!commands.some(isNext)) return commands
  // In a workspace, the build repeats the path of the package.
  const standalone = ['', relative(workspace, root)]
    .map((folder) => join(root, '.next/standalone', folder, 'server.js'))
    .find((file) => existsSync(file))
  const canStart =
    existsSync(join(root, '.next/BUILD_ID')) && !TYPED_CONFIGS.some((name) => existsSync(join(root, name)))
  const others = commands.filter((command) => !isNext(command) || (canStart && command.arguments?.[0] === 'start'))
  if (standalone !== undefined) return [{ file: standalone, folder: join(standalone, '..') }, ...others]
  if (others.some(isNext) || !isNext(commands[0]!)) return others
  throw new UsageError(
    'no-such-file',
    "Simulation runs the standalone build of a Next.js project, and there is none. Set output: 'standalone' in its configuration, run next build, and try again.",
  )
}
