import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { parseSync } from 'oxc-parser'
import { namesInManual } from './manual-names.ts'

interface Declaration {
  readonly name: string
  readonly comment: string
  code: string
}

/** Deferred, because declaration files may import each other. */
type Names = Map<string, () => Declaration | undefined>

const modules = new Map<string, { readonly scope: Names; readonly exports: Names }>()

/** The exports of a declaration file, beginning with those that the manual uses. `documented` gains what is listed. */
export function apiReference(entry: string, documented: Map<object, string>, page: string): string {
  const exported = [...moduleOf(entry).exports].sort(([a], [b]) => a.localeCompare(b, 'en'))
  const sections = exported.map(([name, find]) => {
    const declaration = find()
    if (declaration === undefined) throw new Error(`No declaration found for ${name} in ${entry}`)
    const earlier = documented.get(declaration)
    if (earlier !== undefined) return `### ${name}\n\nSee [\`${declaration.name}\`](${earlier}).`
    documented.set(declaration, `${page}#${name.toLowerCase()}`)
    return section(name, declaration)
  })
  const used = namesInManual()
  const group = (heading: string, isUsed: boolean): readonly string[] => {
    const members = sections.filter((_, index) => used.has(exported[index]![0]) === isUsed)
    return members.length === 0 ? [] : [heading, ...members]
  }
  return [...group('## Used in the manual', true), ...group('## Other exports', false)].join('\n\n')
}

function section(name: string, { comment, code }: Declaration): string {
  const text = comment
    .replaceAll(/^ *\* ?/gm, '')
    .replaceAll(/\{@link (.+?)\}/g, '`$1`')
    .replaceAll(/^@param (\w+)/gm, '- `$1`:')
    .replaceAll(/@(deprecated|throws|returns|example)\b/g, '**$1:**')
    .trim()
  const signature = code.replaceAll(/^ +private .*\n/gm, '').replaceAll(/import\("[^"]+"\)\./g, '')
  return [`### ${name}`, text, `\`\`\`ts\n${signature}\n\`\`\``].filter(Boolean).join('\n\n')
}

function moduleOf(file: string) {
  const known = modules.get(file)
  if (known !== undefined) return known
  const scope: Names = new Map()
  const exports: Names = new Map()
  modules.set(file, { scope, exports })
  const source = readFileSync(file, 'utf8')
  const { program, comments, module } = parseSync(file, source)
  const exportsOf = (specifier: string): Names =>
    specifier.startsWith('.')
      ? moduleOf(join(dirname(file), specifier.replace(/\.[jt]s$/, '.d.ts'))).exports
      : new Map()

  for (const { moduleRequest, entries } of module.staticImports)
    for (const { localName, importName } of entries)
      scope.set(localName.value, () => exportsOf(moduleRequest.value).get(importName.name ?? '')?.())
  for (const { start, end } of program.body) {
    const code = source.slice(start, end).replace(/^(?:export )?(?:declare )?/, '')
    const name = /^(?:abstract )?(?:class|const|function|interface|type) (\w+)/.exec(code)?.[1]
    if (name === undefined) continue
    const comment = comments.find((each) => each.end === start - 1)?.value ?? ''
    const declaration = scope.get(name)?.() ?? { name, comment, code: '' }
    declaration.code = `${declaration.code}\n${code}`.trim()
    scope.set(name, () => declaration)
  }
  for (const { moduleRequest, exportName, importName, localName } of module.staticExports.flatMap(
    (each) => each.entries,
  )) {
    if (moduleRequest === null) exports.set(exportName.name!, () => scope.get(localName.name!)?.())
    else if (exportName.name === null)
      for (const [name, find] of exportsOf(moduleRequest.value)) exports.set(name, find)
    else exports.set(exportName.name, () => exportsOf(moduleRequest.value).get(importName.name!)?.())
  }
  return { scope, exports }
}
