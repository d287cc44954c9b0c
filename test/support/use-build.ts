import { existsSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Plugin } from 'vitest/config'

const ROOT = fileURLToPath(new URL('../..', import.meta.url))

/**
 * Resolves a test's imports of source files to `dist/`, the code that users run. Vite turns every use of an imported
 * name into a getter call, which slows simulations down; Node runs the build as it is.
 *
 * Watch mode, `vitest related` and `--changed` select tests by their imports, so they keep the source.
 */
export function useBuild(): Plugin {
  let usesSource = false
  return {
    name: 'use-build',
    enforce: 'pre',
    configureVitest({ vitest: { config } }) {
      const selectsByImports = config.watch || config.related !== undefined || Boolean(config.changed)
      usesSource = selectsByImports || process.env['PETREL_TEST_SOURCE'] === '1'
      // `vitest related` would pass for a file that no test imports.
      if (config.related !== undefined) config.passWithNoTests = false
    },
    resolveId(specifier, importer) {
      if (usesSource || importer === undefined || !/^\..*\.ts$/.test(specifier)) return undefined
      const source = relative(ROOT, resolve(dirname(importer), specifier))
      const built = join(ROOT, 'dist', source.replace(/\.ts$/, '.js'))
      return existsSync(built) ? built : undefined
    },
  }
}
