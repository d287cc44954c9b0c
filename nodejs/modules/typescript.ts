import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { normalize } from 'node:path'
// This package bundles the TypeScript compiler. Depending on `typescript` would put a second `tsc` in users' projects.
import type { getLibFiles, ts as TS } from '@ts-morph/common'
import { CompileError } from './compile-error.ts'
import { isInPackage } from './resolve-file.ts'
import { tryResolveModule } from './resolve.ts'

type Options = Readonly<Record<string, unknown>>

export interface TranspileRequest {
  readonly file: string
  /** The file's name in error messages. */
  readonly shownAs: string
  readonly source: string
  /** The project's `compilerOptions`. */
  readonly options: Options
  readonly isEsm: boolean
}

export interface Transpiled {
  readonly code: string
  readonly mappings: string
  /** Also true if CommonJS was requested, but the file uses `import.meta` or top-level `await`. */
  readonly isEsm: boolean
  /** The specifiers that CommonJS output requires at its top level. */
  readonly imports: readonly string[]
  /** The files whose types went into decorator metadata, and their {@link hashOfFiles}. */
  readonly inputs: readonly string[]
  readonly inputsHash: string
}

/** The options that change what the emitted code does. */
const EMIT_OPTIONS =
  /^(?:experimentalDecorators|emitDecoratorMetadata|useDefineForClassFields|verbatimModuleSyntax|strict|strictNullChecks|jsx\w*|reactNamespace)$/
const LIBRARIES = new Set(['lib.es5.d.ts', 'lib.es2015.promise.d.ts'])

let ts: typeof TS
let libraries: ReadonlyMap<string, string>
/** The latest program for each set of options. It serves every file that it contains. */
const programs = new Map<string, TS.Program>()
const sourceFiles = new Map<string, TS.SourceFile>()
const fileHashes = new Map<string, string>()

/** Compiles one file as `tsc` would, without reporting type errors. */
export function transpile(request: TranspileRequest): Transpiled {
  loadCompiler()
  const { file, source, options, isEsm } = request
  const parsed = sourceFileOf(file, isEsm, source)
  const syntax = syntaxOf(parsed)
  if (syntax.needsEsm && !isEsm) return transpile({ ...request, isEsm: true })
  const fail = (reason: string, position = 0): never => {
    const { line, character } = parsed.getLineAndCharacterOfPosition(position)
    throw new CompileError(reason, request.shownAs, line + 1, character + 1)
  }
  // The compiler would silently drop these.
  if (syntax.parameterDecorator !== undefined && options['experimentalDecorators'] !== true)
    fail(
      'Parameter decorators need "experimentalDecorators": true in tsconfig.json.',
      syntax.parameterDecorator.getStart(parsed),
    )
  // The metadata of a field whose type is an imported enum or alias depends on the other file.
  const needsTypes = syntax.hasDecorators && options['emitDecoratorMetadata'] === true
  const converted = ts.convertCompilerOptionsFromJson(compilerOptionsOf(options, isEsm, needsTypes), '/')
  if (converted.errors[0] !== undefined) fail(`In tsconfig.json: ${messageOf(converted.errors[0])}`)
  const program = programOf(parsed, converted.options, isEsm, needsTypes)
  const [problem] = program.getSyntacticDiagnostics(parsed)
  if (problem !== undefined) fail(messageOf(problem), problem.start)
  let code = ''
  let mappings = ''
  program.emit(parsed, (name, text) => {
    if (name.endsWith('.map')) ({ mappings } = JSON.parse(text) as { mappings: string })
    else code = text.replace(/\/\/# sourceMappingURL=.*\s*$/, '')
  })
  // Without `esModuleInterop`, `import * as express` is the exported function itself.
  if (options['esModuleInterop'] !== true) code = code.replaceAll(/^(const \S+ = )__importStar(?=\(require\()/gm, '$1')
  const imports = [...code.matchAll(/^(?:\S.*)?\brequire\("([^"]+)"\)+(?:, exports\))?;$/gm)].map((match) => match[1]!)
  const files = needsTypes ? program.getSourceFiles().map(({ fileName }) => fileName) : []
  const inputs = files.filter((name) => !libraries.has(name))
  return { code, mappings, isEsm, imports, inputs, inputsHash: hashOfFiles(inputs) }
}

/** A hash of the files' contents when this process first looked at them. */
export function hashOfFiles(files: readonly string[]): string {
  const hash = (data: string | Buffer): string => createHash('sha256').update(data).digest('hex')
  for (const file of files)
    if (!fileHashes.has(file)) fileHashes.set(file, existsSync(file) ? hash(readFileSync(file)) : '')
  return hash(files.map((file) => fileHashes.get(file)).join())
}

function loadCompiler(): void {
  if (ts !== undefined) return
  const loaded = createRequire(import.meta.url)('@ts-morph/common') as {
    ts: typeof TS
    getLibFiles: typeof getLibFiles
  }
  ts = loaded.ts
  const files = loaded.getLibFiles().filter(({ fileName }) => LIBRARIES.has(fileName))
  libraries = new Map(files.map(({ fileName, text }) => [`/${fileName}`, text]))
}

function compilerOptionsOf(options: Options, isEsm: boolean, needsTypes: boolean): Options {
  const { target, module, jsx, jsxFactory, jsxImportSource, experimentalDecorators } = options
  const isClassicJsx = jsx === 'react' || jsxFactory !== undefined || (jsx ?? jsxImportSource) === undefined
  return {
    strict: false,
    alwaysStrict: false,
    useDefineForClassFields:
      target === undefined ? experimentalDecorators !== true : !/^es(?:[356]|201\d|202[01])$/i.test(String(target)),
    ...Object.fromEntries(Object.entries(options).filter(([name]) => EMIT_OPTIONS.test(name))),
    // `preserve` leaves JSX to a bundler, and the development runtime would embed the host's paths.
    jsx: isClassicJsx ? 'react' : 'react-jsx',
    // Every supported version of Node runs this target, so all of them get the same code.
    target: 'es2022',
    module: isEsm ? 'preserve' : module === 'commonjs' ? 'commonjs' : 'node16',
    esModuleInterop: true,
    preserveConstEnums: true,
    isolatedModules: !needsTypes,
    noResolve: !needsTypes,
    noLib: true,
    noCheck: true,
    types: [],
    allowJs: true,
    sourceMap: true,
    removeComments: true,
    newLine: 'lf',
    // Nothing is written, but the compiler refuses an output path that equals its input.
    outDir: '/petrel-output',
  }
}

function sourceFileOf(name: string, isEsm: boolean, source?: string): TS.SourceFile {
  const key = `${isEsm} ${normalize(name)}`
  let parsed = sourceFiles.get(key)
  if (parsed === undefined) {
    parsed = ts.createSourceFile(name, source ?? libraries.get(name) ?? ts.sys.readFile(name) ?? '', {
      languageVersion: ts.ScriptTarget.ESNext,
      impliedNodeFormat: isEsm ? ts.ModuleKind.ESNext : ts.ModuleKind.CommonJS,
      jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
      // TypeScript files are always modules. JavaScript without `import` or `export` may rely on sloppy mode.
      ...((isEsm || /x$|\.ts$/.test(name)) && !libraries.has(name) && { setExternalModuleIndicator: markAsModule }),
    })
    sourceFiles.set(key, parsed)
  }
  return parsed
}

function markAsModule(file: TS.SourceFile): void {
  Object.assign(file, { externalModuleIndicator: true })
}

function programOf(root: TS.SourceFile, options: TS.CompilerOptions, isEsm: boolean, needsTypes: boolean): TS.Program {
  const key = JSON.stringify(options)
  const latest = programs.get(key)
  if (latest?.getSourceFile(root.fileName) === root) return latest
  const program = ts.createProgram([root.fileName, ...(needsTypes ? libraries.keys() : [])], options, {
    getSourceFile: (name) => sourceFileOf(name, isEsm),
    resolveModuleNameLiterals: (literals, from) =>
      literals.map(({ text }) => ({
        resolvedModule: needsTypes ? resolveTypes(normalize(from), text, isEsm) : undefined,
      })),
    getDefaultLibFileName: () => 'lib.d.ts',
    getCurrentDirectory: () => '/',
    getCanonicalFileName: (name) => name,
    useCaseSensitiveFileNames: () => true,
    getNewLine: () => '\n',
    fileExists: () => false,
    readFile: () => undefined,
    writeFile: () => {},
  })
  programs.set(key, program)
  return program
}

/**
 * Follows imports within the project. Reading the declarations of packages would take seconds, so their types are looked
 * up at run time, unless a module has nothing but types and could not be loaded then.
 */
function resolveTypes(from: string, specifier: string, isEsm: boolean): TS.ResolvedModuleFull | undefined {
  if (isBuiltin(specifier)) return undefined
  const file = tryResolveModule(from, specifier, isEsm)
  if (file === undefined)
    return ts.resolveModuleName(specifier, from, { moduleResolution: ts.ModuleResolutionKind.Bundler }, ts.sys)
      .resolvedModule
  const extension = /\.[cm]?tsx?$/.exec(file)?.[0]
  return extension === undefined || isInPackage(file) ? undefined : { resolvedFileName: file, extension }
}

interface Syntax {
  needsEsm: boolean
  hasDecorators: boolean
  parameterDecorator?: TS.Node
}

function syntaxOf(file: TS.SourceFile): Syntax {
  const syntax: Syntax = { needsEsm: false, hasDecorators: false }
  const visit = (node: TS.Node, parent: TS.Node, isTopLevel: boolean): void => {
    if (ts.isDecorator(node)) {
      syntax.hasDecorators = true
      if (ts.isParameter(parent)) syntax.parameterDecorator ??= node
    }
    const isImportMeta = ts.isMetaProperty(node) && node.keywordToken === ts.SyntaxKind.ImportKeyword
    if (isImportMeta || (isTopLevel && awaits(node))) syntax.needsEsm = true
    ts.forEachChild(node, (child) => visit(child, node, isTopLevel && !ts.isFunctionLike(node)))
  }
  visit(file, file, true)
  return syntax
}

function awaits(node: TS.Node): boolean {
  if (ts.isVariableDeclarationList(node)) return (node.flags & ts.NodeFlags.BlockScoped) === ts.NodeFlags.AwaitUsing
  return ts.isAwaitExpression(node) || node.kind === ts.SyntaxKind.AwaitKeyword
}

function messageOf({ messageText }: TS.Diagnostic): string {
  return ts.flattenDiagnosticMessageText(messageText, ' ')
}
