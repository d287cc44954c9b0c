import { findSourceMap, SourceMap, type SourceMapPayload } from 'node:module'
import { fileURLToPath } from 'node:url'
import type { StackOf } from '../../nodejs/host/stacks.ts'
import { frameText, parseFrame } from '../../sim/process/stack.ts'

/** Where vitest 4 and vitest 3 keep the source maps of the modules that they have compiled. */
interface VitestWorker {
  readonly evaluatedModules?: { getModuleSourceMapById?(file: string): { readonly map: SourceMapPayload } | null }
  readonly moduleCache?: { getSourceMap?(file: string): SourceMapPayload | null }
}

/** Maps the positions in a stack of a test file, which the test runner or a loader has compiled, to its source. */
export function mapTestStack(stack: string): string {
  return stack.replaceAll(/^ +at .+/gm, (text) => {
    const frame = parseFrame(text)
    const entry = frame && sourceMapOf(frame.file)?.findEntry(frame.line - 1, frame.column - 1)
    if (frame === undefined || entry === undefined || !('originalLine' in entry)) return text
    const file = entry.originalSource.startsWith('file:') ? fileURLToPath(entry.originalSource) : frame.file
    return `    at ${frameText({ ...frame, file, line: entry.originalLine + 1, column: entry.originalColumn + 1 })}`
  })
}

/** Jest installs a formatter with source maps in its sandbox. */
export function testStackFormatter(scope: typeof globalThis): StackOf {
  const own = scope === globalThis ? undefined : (scope.Error.prepareStackTrace as StackOf | undefined)
  return own ?? ((error, frames) => mapTestStack([error, ...frames].join('\n    at ')))
}

function sourceMapOf(file: string): SourceMap | undefined {
  const { evaluatedModules, moduleCache } = (Reflect.get(globalThis, '__vitest_worker__') ?? {}) as VitestWorker
  const payload = evaluatedModules?.getModuleSourceMapById?.(file)?.map ?? moduleCache?.getSourceMap?.(file)
  return payload ? new SourceMap(payload) : findSourceMap(file)
}
