// Runs the tests of a bundle at once, and stops at the first failure. Starting vitest would take longer than they do.

// A plain import would be bundled as this file, which stands in for vitest.
export const { expect } = await import(import.meta.resolve('vitest'))
export const test = (_name, body) => body()
test.each = (rows) => (_name, body) => rows.forEach((row) => (Array.isArray(row) ? body(...row) : body(row)))
export const describe = test
