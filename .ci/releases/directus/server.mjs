import { createRequire } from 'node:module'

// Without install scripts, this addon is not compiled. Only sandboxed extensions use it.
const require = createRequire(import.meta.url)
const path = require.resolve('isolated-vm')
require.cache[path] = { id: path, filename: path, loaded: true, exports: {} }

await import('./node_modules/@directus/api/dist/cli/run.js')
