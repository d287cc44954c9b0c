import { fileURLToPath } from 'node:url'
import { warn } from '../terminal/output.ts'

/** The parts of vitest's worker state that are used here. They are not a public interface. */
interface VitestWorker {
  readonly environment: { readonly viteEnvironment?: string; readonly transformMode?: string }
  /** Missing before vitest 4. */
  readonly evaluatedModules?: unknown
  readonly rpc: { fetch(...items: unknown[]): Promise<unknown> }
}

/** Every module on the way from a test file to the watched files. */
const CHAIN = [
  '../../../bin/entries/testing.js',
  '../testing/index.js',
  './index.js',
  './watch-mode.js',
  './watched-files.js',
]

/** Never called. The import is an edge in Vite's module graph. */
export const watchedFiles = (): Promise<unknown> => import('./watched-files.ts')

/**
 * Makes watch mode rerun simulation tests when a service or migration changes. Vitest follows only the imports that Vite
 * has seen, and Petrel loads these files itself, so Vite is shown a chain of imports from Petrel to the project's sources.
 */
export function watchProjectFiles(): void {
  const worker = Reflect.get(globalThis, '__vitest_worker__') as VitestWorker | undefined
  if (worker === undefined || process.env['VITEST_MODE'] !== 'WATCH' || import.meta.url.endsWith('.ts')) return
  const analyse = async (name: string): Promise<unknown> => {
    // Without the query, vitest would leave an installed package to Node.
    const id = `${fileURLToPath(new URL(name, import.meta.url)).replaceAll('\\', '/')}?inline`
    const { viteEnvironment = 'ssr', transformMode = 'ssr' } = worker.environment
    return await (worker.evaluatedModules === undefined
      ? worker.rpc.fetch(id, transformMode)
      : worker.rpc.fetch(id, undefined, viteEnvironment, {}))
  }
  Promise.all(CHAIN.map(analyse)).catch((error: unknown) =>
    warn(
      `watch mode will not notice changes to services (${String(error)}). List them in vitest's "forceRerunTriggers".`,
    ),
  )
}
