import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'

/** Configuration file names, in order of precedence. */
const CONFIG_NAMES = ['petrel.config.ts', 'petrel.config.js', 'petrel.config.mjs']

/** The nearest configuration file in a folder or above it. */
export function findConfig(folder: string): string | undefined {
  for (let here = resolve(folder); ; here = dirname(here)) {
    const found = CONFIG_NAMES.map((name) => join(here, name)).find((path) => existsSync(path))
    if (found !== undefined || here === dirname(here)) return found
  }
}
