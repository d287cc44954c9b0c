/** Writes the code with which a module hands its exports to the agent, and takes back those that were replaced. */
import type { ExportNamedDeclaration, Identifier, Literal, Program } from 'acorn'
import { parseSource } from '../parse-source.ts'
import { HOOKS, WRAPPED_FILES, type WrappedFile, type WrapperName } from '../packages/files.ts'

export interface Addition {
  readonly source: string
  /** For the end of the module. */
  readonly code: string
}

interface Binding {
  readonly exported: string
  readonly local: string
  /** The statement that declares `local`, if the module has no name of its own for the export. */
  readonly declaration?: string
}

/** Spares most CommonJS files the parser. */
const MAY_EXPORT = /(?:^|[;}])\s*export\b/m
const DEFAULT_BINDING = '__petrelDefault'

/** Returns undefined for a file of a bundle that is not the wanted one. */
export function handOverExports(name: WrapperName, path: string, source: string): Addition | undefined {
  const { declares }: WrappedFile = WRAPPED_FILES[name]
  if (declares !== undefined && !new RegExp(`\\b(?:function|class|const|let|var) ${declares}\\b`).test(source))
    return undefined
  const target = `'${name}', ${JSON.stringify(path)}`
  const program = MAY_EXPORT.test(source) ? parseSource(source) : undefined
  const bindings = program === undefined ? [] : listBindings(program)
  if (bindings.length === 0)
    return { source, code: passCommonExports((exports) => `${HOOKS}.wrapExports(${target}, ${exports})`) }

  const accessors = bindings.map(({ exported, local }) => {
    // A bundler shortens the names under which its files export to each other.
    const key = JSON.stringify(declares === undefined ? exported : local)
    return `get ${key}() { return ${local} }, set ${key}(__petrelValue) { ${local} = __petrelValue }`
  })
  const declarations = bindings.map(({ declaration = '' }) => declaration).join('')
  const code = `${declarations}${HOOKS}?.wrapExports(${target}, { ${accessors.join()} })`
  return { source: nameDefaultExport(program!, source), code }
}

/** For a module that is CommonJS, or that vitest has transformed. */
export function passCommonExports(callWith: (exports: string) => string): string {
  return `if (${HOOKS} && typeof __vite_ssr_exports__ === 'object') ${callWith('__vite_ssr_exports__')};
    else if (${HOOKS} && typeof module === 'object') module.exports = ${callWith('module.exports')}`
}

function listBindings({ body }: Program): readonly Binding[] {
  return body.flatMap((node) => {
    if (node.type === 'ExportNamedDeclaration') return listNamedBindings(node)
    if (node.type !== 'ExportDefaultDeclaration') return []
    return { exported: 'default', local: DEFAULT_BINDING, declaration: `var ${DEFAULT_BINDING};` }
  })
}

function listNamedBindings({ declaration, specifiers, source }: ExportNamedDeclaration): readonly Binding[] {
  if (declaration) {
    const declared = declaration.type === 'VariableDeclaration' ? declaration.declarations : [declaration]
    return declared.flatMap(({ id }) => (id.type === 'Identifier' ? { exported: id.name, local: id.name } : []))
  }
  return specifiers.map(({ exported, local, start }) => {
    if (!source) return { exported: nameOf(exported), local: nameOf(local) }
    const alias = `__petrelImport${start}`
    const statement = `import { ${JSON.stringify(nameOf(local))} as ${alias} } from ${source.raw};`
    return { exported: nameOf(exported), local: alias, declaration: statement }
  })
}

function nameOf(node: Identifier | Literal): string {
  return node.type === 'Identifier' ? node.name : String(node.value)
}

/** Many packages export an object with all their functions as the default. */
function nameDefaultExport({ body }: Program, source: string): string {
  const value = body.find((node) => node.type === 'ExportDefaultDeclaration')?.declaration
  if (value?.type !== 'ObjectExpression' && value?.type !== 'Identifier') return source
  return `${source.slice(0, value.start)} ${DEFAULT_BINDING} = ${source.slice(value.start)}`
}
