import { defineConfig } from 'vitest/config'

// Runs only this folder's tests, using the `node_modules` of the enclosing project.
export default defineConfig({ cacheDir: '../../node_modules/.vite', test: { include: ['*.test.ts'] } })
