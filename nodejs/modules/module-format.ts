import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { tsconfigOf } from './tsconfig.ts'

const ESM_SYNTAX =
  /^[^\S\n]*(?:import(?:\s+\w|\s*[*{'"])|export(?:\s+(?:default|const|let|var|function|class|async)|\s*[{*]))/m
const CJS_SYNTAX = /\brequire\(|\bmodule\.exports\b|\bexports\.\w/

/** The extension decides, then package.json, then tsconfig.json for TypeScript and the syntax for JavaScript. */
export function isEsModule(file: string, source: string): boolean {
  if (isDeclaredEsm(file)) return true
  if (/\.c[jt]s$/.test(file)) return false
  if (!/\.tsx?$/.test(file)) return ESM_SYNTAX.test(source) && !CJS_SYNTAX.test(source)
  if (/^exports\.\w/m.test(source) && !ESM_SYNTAX.test(source)) return false
  const options = tsconfigOf(file)?.options
  return options === undefined || /^(?:es|preserve)/i.test(String(options['module']))
}

/** Whether the extension or package.json makes this an ES module. Other files with `import` are written for a compiler. */
export function isDeclaredEsm(file: string): boolean {
  let isEsm = declared.get(file)
  if (isEsm === undefined) {
    isEsm = /\.m[jt]s$/.test(file) || (!/\.c[jt]s$/.test(file) && typeOfPackage(dirname(file)) === 'module')
    declared.set(file, isEsm)
  }
  return isEsm
}

const declared = new Map<string, boolean>()
const types = new Map<string, string | undefined>()

function typeOfPackage(folder: string): string | undefined {
  if (types.has(folder)) return types.get(folder)
  const path = join(folder, 'package.json')
  const type = existsSync(path)
    ? ((JSON.parse(readFileSync(path, 'utf8').trimStart()) as { type?: string }).type ?? 'commonjs')
    : folder === dirname(folder)
      ? undefined
      : typeOfPackage(dirname(folder))
  types.set(folder, type)
  return type
}
