import { readFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { pathToFileURL } from 'node:url'
import { compileFunction, Script } from 'node:vm'
import { cached } from './compile-cache.ts'
import { CompileError, fromEngine } from './compile-error.ts'
import { countSteps } from './count-steps.ts'
import { awaitImport, LINKER, transformEsm } from './esm-transform.ts'
import { withMimeTables } from './mime-tables.ts'
import { withRememberedHashes } from './password-hashes.ts'
import { isEsModule } from './module-format.ts'
import type { Place } from '../helpers/place.ts'
import { withPrismaEngine } from './prisma-runtime.ts'
import { isInPackage, TYPESCRIPT_OR_JSX } from './resolve-file.ts'
import { tryResolveModule } from './resolve.ts'
import { linkedSourceMap, originalPosition, registerSourceMap } from './source-maps.ts'
import { tsconfigOf } from './tsconfig.ts'
import { hashOfFiles, transpile, type Transpiled, type TranspileRequest } from './typescript.ts'
import { cachedScript } from './code-cache.ts'
import { Recent } from './recent.ts'
import { coverageOptOut } from './coverage.ts'
import { asOwnWork } from '../helpers/own-work.ts'
import { decodeSource } from './decode-source.ts'

/** A module's code, ready to run in any realm. */
export interface Compiled {
  readonly script: Script
  /** The text of the script. */
  readonly text: string
  readonly options: { readonly filename: string; readonly lineOffset: number }
  readonly isEsm: boolean
  /** Whether the module has a top-level `await`, or imports one that does. */
  readonly isAsync: boolean
}

/** One file as a function body. This is what the disk cache holds. */
interface Translation extends Partial<Transpiled> {
  readonly code: string
  readonly isEsm: boolean
  readonly prelude?: string
  readonly hasTopLevelAwait?: boolean
}

/** The parameters of the module wrapper function. */
const PARAMETERS = `exports, require, module, __filename, __dirname, jitiImport, ${LINKER}, petrelStep`
const USING = /(?:^|[;{(])\s*(?:await )?using [\w$]+\s*(?:=|of\b)/m

const compiled = new Map<string, Compiled>()
const generated = new Recent<Compiled>()
const translations = new Map<string, Translation>()
const asyncModules = new Map<string, boolean>()

/** Compiles a module, once for all programs and runs. `source` replaces the contents of the file. */
export function compile(file: string, place: Place, source?: string): Compiled {
  if (source !== undefined)
    return generated.get(`${file}\0${source}`, () => asOwnWork(() => build(file, place, source)))
  let code = compiled.get(file)
  if (code === undefined) compiled.set(file, (code = asOwnWork(() => build(file, place))))
  return code
}

/** The text that V8 has for one of the host's files, if a program has loaded it. */
export function compiledText(file: string): string | undefined {
  return compiled.get(file)?.text
}

function build(file: string, place: Place, source?: string): Compiled {
  let translation = source === undefined ? translationOf(file, place) : translateFile(file, place, false, source)
  const isAsync =
    source === undefined
      ? isAsyncModule(file, place)
      : translation.hasTopLevelAwait === true ||
        importsOf(file, translation).some(([, path]) => isAsyncModule(path, place))
  if (isAsync && !translation.isEsm) translation = translateFile(file, place, true, source)
  const { isEsm, prelude, mappings } = translation
  let { code } = translation
  if (isAsync)
    for (const [specifier, path] of importsOf(file, translation))
      if (isAsyncModule(path, place)) code = awaitImport(code, specifier)
  // The inner function lets an ES module declare its own `require` or `__dirname`.
  const body = isEsm
    ? `return petrelModule(); ${isAsync ? 'async ' : ''}function petrelModule() {${prelude}\n${code}\n}`
    : `\n${code}\n`
  const linked = isInPackage(file) ? undefined : linkedSourceMap(file, code)
  const map = mappings === undefined ? linked : { sources: [pathToFileURL(file).href], mappings }
  // The wrapper has a line of its own, which either the map or the offset accounts for.
  const comment = map === undefined ? '' : registerSourceMap(file, { ...map, mappings: `;${map.mappings}` })
  const options = { filename: file, lineOffset: map === undefined ? -1 : 0 }
  try {
    const text = `(function (${PARAMETERS}) {${body}})${isInPackage(file) ? '' : coverageOptOut(file)}${comment}`
    const script = source === undefined ? cachedScript(place.root, text, options) : new Script(text, options)
    return { script, text, options, isEsm, isAsync }
  } catch (error) {
    throw fromEngine(error as Error, file, place)
  }
}

function translationOf(file: string, place: Place): Translation {
  let translation = translations.get(file)
  if (translation === undefined) translations.set(file, (translation = translateFile(file, place, false)))
  return translation
}

function translateFile(file: string, place: Place, mustBeEsm: boolean, given?: string): Translation {
  const text = (given ?? decodeSource(readFileSync(file), file)).replace(/^#!.*/, '')
  const source = withPrismaEngine(place.seen(file), withRememberedHashes(file, withMimeTables(file, text)))
  const isEsm = mustBeEsm || isEsModule(file, source)
  const options = tsconfigOf(file)?.options ?? {}
  return cached<Translation>(
    {
      root: given === undefined ? place.root : undefined,
      name: `${isEsm} ${file}`,
      version: JSON.stringify(options) + source,
      isCurrent: ({ inputs, inputsHash }) => inputs === undefined || hashOfFiles(inputs) === inputsHash,
    },
    () => {
      const translation = translate({ file, shownAs: place.seen(file), source, options, isEsm })
      return { ...translation, code: countSteps(redirectHiddenImports(translation.code)) }
    },
  )
}

function translate(request: TranspileRequest): Translation {
  const { file, source, isEsm } = request
  if (!TYPESCRIPT_OR_JSX.test(file) && (isInPackage(file) || !USING.test(source))) {
    try {
      if (isEsm) return { ...transformEsm(source), isEsm }
      if (!isInPackage(file) || /\bexport[\s{]/.test(source)) compileFunction(source)
      return { code: source, isEsm }
    } catch {
      // The file may use JSX or decorators, or mix `import` with `require`. A real syntax error is reported below.
    }
  }
  const transpiled = transpile(request)
  try {
    return transpiled.isEsm ? { ...transpiled, ...transformEsm(transpiled.code) } : transpiled
  } catch (error) {
    const { loc, message } = error as Error & { readonly loc?: { readonly line: number; readonly column: number } }
    if (loc === undefined) throw error
    registerSourceMap(file, { sources: [pathToFileURL(file).href], mappings: transpiled.mappings })
    const { line, column } = originalPosition(file, loc.line, loc.column + 1)
    throw new CompileError(message.replace(/ \(\d+:\d+\)$/, ''), request.shownAs, line, column)
  }
}

/**
 * Packages hide `import()` from compilers as `new Function('name', 'return import(name)')`, which would bypass the
 * program's loader too. This writes such a function out.
 */
function redirectHiddenImports(code: string): string {
  if (!code.includes('import(')) return code
  return code.replaceAll(
    /(?:new |(?<![\w$.]))Function\(\s*(?:['"`](\w+)['"`],\s*)?['"`](return [\w =>()]*)import(\(\w+\));?['"`],?\s*\)/g,
    (call, parameter = '', before: string, after: string) =>
      `(function (${parameter}) {${before}jitiImport${after}${call.replaceAll(/./g, '')}})`,
  )
}

/** The static imports that could have a top-level `await`. A missing module is reported when it is loaded. */
function importsOf(file: string, { imports = [], isEsm }: Translation): (readonly [specifier: string, path: string])[] {
  return imports.flatMap((specifier) => {
    const path = isBuiltin(specifier) ? undefined : tryResolveModule(file, specifier, isEsm)
    const isCode = path !== undefined && /\.m?[jt]sx?$/.test(path) && (isEsm || !isInPackage(path))
    return isCode ? [[specifier, path] as const] : []
  })
}

function isAsyncModule(start: string, place: Place): boolean {
  const visited = new Set<string>()
  const search = (file: string): boolean => {
    if (asyncModules.has(file) || visited.has(file)) return asyncModules.get(file) === true
    visited.add(file)
    try {
      const translation = translationOf(file, place)
      if (!translation.hasTopLevelAwait && !importsOf(file, translation).some(([, path]) => search(path))) return false
    } catch (error) {
      // A compile error is reported later, when the module is loaded.
      if (error instanceof CompileError) return false
      throw error
    }
    asyncModules.set(file, true)
    return true
  }
  if (search(start)) return true
  // Within a cycle, a negative result is certain only once the whole search has failed.
  for (const file of visited) asyncModules.set(file, false)
  return false
}
